package dev.kelvin.backup.repository;

import com.google.common.hash.Hashing;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.Lineage;
import dev.kelvin.proto.mvccpb.KeyValue;
import org.jspecify.annotations.NullMarked;

/** Follows and compares what tells histories apart. history.proto describes a lineage. */
@NullMarked
public final class Lineages {
  private Lineages() {}

  public static int checksum(KeyValue event) {
    return Hashing.crc32c().hashBytes(event.toByteArray()).asInt();
  }

  /** Returns the lineage after those records of a page that precede a position. */
  public static Lineage advance(Lineage before, ChangesResponse page, JournalPosition position) {
    var lineage = before.toBuilder();
    KeyValue lastEvent = null;
    long revision = page.getAfter().getRevision() + 1;
    int events = page.getAfter().getEvents();
    for (var entry : page.getRecordsList()) {
      if (entry.hasEvent()) {
        events = entry.getRevision() == revision ? events + 1 : 1;
        revision = entry.getRevision();
        if (revision <= position.getRevision()
            || (revision == position.getRevision() + 1 && events <= position.getEvents())) {
          lastEvent = entry.getEvent();
        }
      } else if (entry.hasMark() && entry.getSequence() <= position.getSequence()) {
        lineage.setMarkTimeMillis(entry.getMark().getTimeMillis());
      }
    }
    if (lastEvent != null) {
      lineage.setEventChecksum(checksum(lastEvent));
    }
    return lineage.build();
  }

  /**
   * Whether the records of a page agree with a position about which of them come first. In another
   * history, the same revision has other records beside it.
   */
  public static boolean passesThrough(ChangesResponse page, JournalPosition position) {
    return page.getRecordsList().stream()
        .filter(entry -> !entry.hasEvent())
        .allMatch(
            entry ->
                entry.getSequence() > position.getSequence()
                    ? entry.getRevision()
                        >= position.getRevision() + Integer.signum(position.getEvents())
                    : entry.getRevision() <= position.getRevision());
  }

  /** Whether two lineages at one position are known to be of different histories. */
  public static boolean differ(Lineage one, Lineage other) {
    return differ(one.getClusterId(), other.getClusterId())
        || differ(one.getMarkTimeMillis(), other.getMarkTimeMillis())
        || differ(one.getEventChecksum(), other.getEventChecksum());
  }

  private static boolean differ(long one, long other) {
    return one != 0 && other != 0 && one != other;
  }
}
