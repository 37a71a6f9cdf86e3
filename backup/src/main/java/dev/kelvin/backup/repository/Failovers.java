package dev.kelvin.backup.repository;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.JsonOutput;
import dev.kelvin.backup.Reason;
import dev.kelvin.proto.standby.Failover;
import java.io.IOException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the notes that the failovers of 0.5.0 have left in a target. */
@NullMarked
public record Failovers(Texts texts) {
  private record Note(long revision, @Nullable String successor, long epoch, long completeMillis) {}

  /**
   * Returns the failover that has left a timeline.
   *
   * @throws BackupException if its note is damaged
   */
  public Optional<Failover> from(long timelineId) throws IOException {
    var name = name(timelineId);
    return texts
        .readText(name)
        .map(
            text -> {
              var note = JsonOutput.parse(text, Note.class).orElse(new Note(0, null, 0, 0));
              var successor = Objects.requireNonNullElse(note.successor(), "");
              if (!successor.matches("[0-9a-f]{16}")) {
                throw new BackupException(
                    Reason.DAMAGED, name + " is damaged; delete it if there was no failover");
              }
              return Failover.newBuilder()
                  .setTimelineId(timelineId)
                  .setRevision(note.revision())
                  .setSuccessorId(Timeline.numberOf(successor))
                  .setEpoch(note.epoch())
                  .setCompleteMillis(note.completeMillis())
                  .build();
            });
  }

  /** Returns the timeline to which one failover after the other has led from this one. */
  public long lastSuccessor(long timelineId) throws IOException {
    var seen = new HashSet<Long>();
    long id = timelineId;
    while (seen.add(id)) {
      id = from(id).map(Failover::getSuccessorId).orElse(id);
    }
    return id;
  }

  private static String name(long timelineId) {
    return Timeline.idOf(timelineId) + "/failover.json";
  }
}
