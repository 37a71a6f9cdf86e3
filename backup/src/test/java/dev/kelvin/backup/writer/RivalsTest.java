package dev.kelvin.backup.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.backup.WorkDirectory;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.Codec;
import dev.kelvin.backup.repository.Descent;
import dev.kelvin.backup.repository.Extent;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.TargetSettings;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.backup.storage.DirectoryTarget;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.store.model.JournalPositions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class RivalsTest {
  private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");
  private static final String OLD = Timeline.idOf(1);
  private static final String NEW = Timeline.idOf(2);
  private static final String STRANGER = Timeline.idOf(3);

  private final Repository repository;
  private final Map<String, Rivals> agents = new HashMap<>();

  RivalsTest(@TempDir Path directory) throws IOException {
    var target = new DirectoryTarget(Files.createDirectory(directory.resolve("target")));
    repository = new Repository(target, new Codec(Optional.empty()), new WorkDirectory(directory));
    TargetSettings.NONE.chooseRecipients(repository, _ -> {});
    new Descent(false, List.of(), 0).write(repository, OLD);
    new Descent(true, List.of(OLD), 0).write(repository, NEW);
    new Descent(false, List.of(), 0).write(repository, STRANGER);
  }

  /** Returns the agents that complain, after each of them has stored a part. */
  private List<String> alarmed(int minute, String... writing) throws IOException {
    var now = START.plus(Duration.ofMinutes(minute));
    var mark =
        Mark.newBuilder()
            .setPosition(JournalPositions.of(1, 0, 0))
            .setTimeMillis(now.toEpochMilli());
    for (var id : writing) {
      repository.write(id, BackupObject.Kind.PART, _ -> Extent.at(mark.build()));
    }
    var alarmed = new ArrayList<String>();
    for (var id : writing) {
      agents
          .computeIfAbsent(id, _ -> new Rivals())
          .look(repository, repository.timelines(), repository.timeline(id), now)
          .ifPresent(_ -> alarmed.add(id));
    }
    return alarmed;
  }

  @Test
  void twoRelatedPrimariesAreReportedAtBothUntilOneStops() throws IOException {
    assertEquals(List.of(), alarmed(0, OLD, NEW, STRANGER));
    assertEquals(List.of(OLD, NEW), alarmed(3, OLD, NEW, STRANGER));
    assertEquals(List.of(), alarmed(6, NEW, STRANGER));
  }

  @Test
  void theLastUploadOfAReplacedPrimaryIsNoSecondOne() throws IOException {
    assertEquals(List.of(), alarmed(0, OLD, NEW));
    assertEquals(List.of(), alarmed(3, NEW));
  }
}
