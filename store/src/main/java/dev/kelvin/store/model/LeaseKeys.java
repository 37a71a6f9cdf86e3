package dev.kelvin.store.model;

import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A lease with its keys.
 *
 * @param keys keys in order
 * @param revision revision at which the lease has these keys
 */
@NullMarked
public record LeaseKeys(Lease lease, List<ByteString> keys, long revision) {}
