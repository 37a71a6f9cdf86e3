package dev.kelvin.runtime;

import dev.kelvin.group.MemberMetrics;
import dev.kelvin.lease.LeaseHolders;
import dev.kelvin.lease.LeaseTimes;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.Reader;
import dev.kelvin.watch.Watches;
import java.util.function.LongUnaryOperator;

/**
 * The cluster member that runs on this node: what the servers use to answer requests.
 *
 * @param roomBytes what can be written while the history from a revision on stays
 */
public record LocalMember(
    Replica replica,
    Reader reader,
    Watches watches,
    LeaseTimes leaseTimes,
    LeaseHolders leaseHolders,
    MemberMetrics metrics,
    LongUnaryOperator roomBytes) {}
