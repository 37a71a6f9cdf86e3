package dev.kelvin.cli.history;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.EventsResponse;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.proto.history.VersionsResponse;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The past of a range of keys: in a running cluster, or in a backup. */
@NullMarked
public interface HistorySource extends AutoCloseable {
  /** Opens a source that reaches from one moment to another, or as far as it can. */
  @FunctionalInterface
  interface Opener {
    HistorySource open(ByteString prefix, Optional<Moment> from, Optional<Moment> to)
        throws IOException;
  }

  /** Returns the last revision. */
  long revision();

  /**
   * Finds the revision of a moment.
   *
   * @throws FailedException if the moment is in the future, or the source knows no times
   * @throws ServerException with the code of a compaction if its times do not go back so far
   */
  long revisionAt(Moment moment);

  KeySource keys(long revision);

  VersionsResponse versions(VersionsRequest request);

  /** Returns empty if the source is of a release that cannot list events. */
  Optional<EventsResponse> events(EventsRequest request);

  @Override
  default void close() throws IOException {}
}
