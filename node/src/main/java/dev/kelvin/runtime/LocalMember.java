package dev.kelvin.runtime;

import dev.kelvin.group.MemberMetrics;
import dev.kelvin.lease.LeaseHolders;
import dev.kelvin.lease.LeaseTimes;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.Reader;
import dev.kelvin.watch.Watches;

/** The cluster member that runs on this node: what the servers use to answer requests. */
public record LocalMember(
    Replica replica,
    Reader reader,
    Watches watches,
    LeaseTimes leaseTimes,
    LeaseHolders leaseHolders,
    MemberMetrics metrics) {}
