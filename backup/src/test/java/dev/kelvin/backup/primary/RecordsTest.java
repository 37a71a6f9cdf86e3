package dev.kelvin.backup.primary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.WorkDirectory;
import dev.kelvin.backup.repository.Codec;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Texts;
import dev.kelvin.backup.storage.DirectoryTarget;
import dev.kelvin.proto.standby.Home;
import dev.kelvin.proto.standby.PrimaryRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class RecordsTest {
  @TempDir Path directory;

  private Repository repository() throws IOException {
    var target = new DirectoryTarget(Files.createDirectories(directory.resolve("target")));
    return new Repository(target, new Codec(Optional.empty()), new WorkDirectory(directory));
  }

  private static PrimaryRecord.Builder record(long clusterId) {
    return PrimaryRecord.newBuilder()
        .setHome(Home.newBuilder().setId(1))
        .setTimelineId(1)
        .setClusterId(clusterId);
  }

  @Test
  void allWhoWriteTheNextRecordAtOnceReadTheSameWinner() throws Exception {
    var repository = repository();
    try (var threads = Executors.newFixedThreadPool(8)) {
      for (int number = 0; number < 10; number++) {
        var read = new Records(repository).read();
        var tries =
            LongStream.range(0, 8)
                .<Callable<Succession>>mapToObj(
                    id -> () -> new Records(repository).append(read, record(id)))
                .toList();
        var results = threads.invokeAll(tries).stream().map(Future::resultNow).distinct().toList();
        assertEquals(
            List.of(number + 1), results.stream().map(after -> after.all().size()).toList());
      }
    }
  }

  @Test
  void aDestinationThatIgnoresConditionsGetsNoRecord() {
    var written = new ArrayList<String>();
    var records =
        new Records(
            new Texts() {
              @Override
              public String place() {
                return "s3://careless/";
              }

              @Override
              public String endpoint() {
                return "http://127.0.0.1";
              }

              @Override
              public boolean isAlsoAt(String endpoint) {
                return false;
              }

              @Override
              public boolean isReplica(String name) {
                return false;
              }

              @Override
              public List<String> listTexts(String folder) {
                return written;
              }

              @Override
              public Optional<String> readText(String name) {
                return Optional.empty();
              }

              @Override
              public boolean createText(String name, String text) {
                return written.add(name);
              }
            });
    var refusal =
        assertThrows(BackupException.class, () -> records.append(records.read(), record(1)));
    assertEquals(Reason.TARGET_REFUSED, refusal.reason());
    assertEquals(Set.of("primary/probe"), Set.copyOf(written));
  }

  @Test
  void aRunningReaderFindsARecordBehindAGap() throws IOException {
    var repository = repository();
    var reader = new Records(repository);
    var writer = new Records(repository);
    writer.append(writer.read(), record(0));
    assertEquals(0, reader.read().last().getClusterId());
    writer.append(writer.read(), record(1));
    writer.append(writer.read(), record(2));
    repository.target().delete("primary/1.json");

    for (int read = 0; read < 12; read++) {
      reader.read();
    }

    assertEquals(2, reader.read().last().getClusterId());
    assertEquals(3, reader.append(reader.read(), record(3)).last().getNumber());
  }

  @Test
  void aDamagedRecordIsNamed() throws IOException {
    var repository = repository();
    repository.createText("primary/0.json", "{}");
    var refusal = assertThrows(BackupException.class, new Records(repository)::read);
    assertTrue(String.valueOf(refusal.getMessage()).startsWith("primary/0.json in "));
  }
}
