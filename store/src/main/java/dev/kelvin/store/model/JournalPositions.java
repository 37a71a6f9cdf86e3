package dev.kelvin.store.model;

import dev.kelvin.proto.history.JournalPosition;
import java.util.Comparator;
import org.jspecify.annotations.NullMarked;

/** Makes and compares positions in the journal. */
@NullMarked
public final class JournalPositions {
  public static final Comparator<JournalPosition> ORDER =
      Comparator.comparingLong(JournalPosition::getRevision)
          .thenComparingLong(JournalPosition::getSequence)
          .thenComparingInt(JournalPosition::getEvents);

  private JournalPositions() {}

  public static JournalPosition of(long revision, long sequence, int events) {
    return JournalPosition.newBuilder()
        .setRevision(revision)
        .setSequence(sequence)
        .setEvents(events)
        .build();
  }

  public static boolean isBefore(JournalPosition position, JournalPosition other) {
    return ORDER.compare(position, other) < 0;
  }
}
