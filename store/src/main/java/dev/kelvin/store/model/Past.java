package dev.kelvin.store.model;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.history.ChangesRequest;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.VersionsRequest;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Answers questions about the past from one state of a store. */
@NullMarked
public interface Past {
  /** A response ends with the record or revision that takes it beyond this size on the heap. */
  int PAGE_BYTES = 1 << 20;

  /** Reads the next changes. The time must have been taken after this state. */
  Outcome changes(ChangesRequest request, long nowMillis);

  /**
   * As {@link #changes}, up to the change that has enabled authentication. Empty unless that was
   * disabled at the position of the request.
   */
  Optional<Outcome> changesWhileOpen(ChangesRequest request, long nowMillis);

  /** Finds the last mark that is not after a time. */
  Outcome revisionAt(long timeMillis);

  Outcome versions(VersionsRequest request);

  Outcome events(EventsRequest request);

  /**
   * Opens the versions of the keys before an end. The caller closes them within this state.
   *
   * @param rangeEnd as in the API, and not empty
   */
  KeyHistories keys(ByteString rangeEnd);
}
