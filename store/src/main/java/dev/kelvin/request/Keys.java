package dev.kelvin.request;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import org.jspecify.annotations.NullMarked;

/**
 * Keys that one part of a request reads or writes.
 *
 * @param end as {@code range_end} in the API
 * @param onFailure whether a transaction has the part for the case that a compare fails
 * @param part the operation, the compare or the request that names the keys
 */
@NullMarked
public record Keys(
    Keys.Action action, ByteString key, ByteString end, boolean onFailure, MessageLite part) {
  /** What happens to the keys. */
  public enum Action {
    GET,
    COMPARE,
    /** A write returns the values that it replaces. */
    PREVIOUS,
    PUT,
    DELETE
  }

  public boolean isWrite() {
    return action == Action.PUT || action == Action.DELETE;
  }

  /** Whether the response has the keys. */
  public boolean isReturned() {
    return action == Action.GET || action == Action.PREVIOUS;
  }

  /** Whether a key is put with the value that it has. */
  public boolean copiesValue() {
    return isWrite() && part instanceof PutRequest put && put.getIgnoreValue();
  }

  public boolean isRange() {
    return !end.isEmpty();
  }
}
