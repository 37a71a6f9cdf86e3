package dev.kelvin.lease;

import dev.kelvin.proto.history.LeaseHolder;
import dev.kelvin.transport.GrpcConnection;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A client that holds leases.
 *
 * @param member the member to which it is connected
 * @param connection only on that member, and only for a stream of renewals over gRPC
 */
@NullMarked
public record Holder(LeaseHolder name, long member, Optional<GrpcConnection> connection) {}
