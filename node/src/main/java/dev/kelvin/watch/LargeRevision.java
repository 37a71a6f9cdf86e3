package dev.kelvin.watch;

import com.google.protobuf.CodedOutputStream;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A revision that a watch must get as one response, but that is too large to hold in memory. A
 * response begins with its length. So the watch passes the revision twice: first to measure its
 * events, and then to send them. Used by one thread at a time.
 */
@NullMarked
final class LargeRevision {
  /** Some clients read the length of a gRPC message as a signed number. 1 KiB is for the header. */
  private static final long MAX_BYTES = Integer.MAX_VALUE - (1 << 10);

  static final String TOO_LARGE =
      "kelvin: the events of one revision take more than 2 GiB; watch with fragments";

  final long revision;
  private boolean measured;

  /** Length of the events that were measured and not sent. */
  private long restBytes;

  LargeRevision(long revision) {
    this.revision = revision;
  }

  private static int bytes(Event event) {
    return CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, event);
  }

  private static long bytes(List<Event> events) {
    return events.stream().mapToLong(LargeRevision::bytes).sum();
  }

  void measure(Event event) {
    restBytes += bytes(event);
  }

  void endMeasuring() {
    measured = true;
  }

  boolean isMeasured() {
    return measured;
  }

  boolean isTooLarge() {
    return restBytes > MAX_BYTES;
  }

  long restBytes() {
    return restBytes;
  }

  /** A compaction between the two passes can have taken the previous values away. */
  boolean agreesWith(List<Event> piece, boolean more) {
    return more ? bytes(piece) < restBytes : bytes(piece) == restBytes;
  }

  void sent(List<Event> piece) {
    restBytes -= bytes(piece);
  }
}
