package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the commands say before they need a cluster. */
class OptionsTest {
  @TempDir Path directory;
  private Backup backup;

  @BeforeEach
  void createTarget() throws IOException {
    backup = Backup.inDirectory(directory, "127.0.0.1:" + FreePorts.take());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "restore | --at=2027-01-02T14:02 | needs a zone, as in 2027-01-02T14:02Z",
        "restore | --at= | --at: must not be empty",
        "restore | --at=5 | either --output FILE",
        "restore | --output=x;--prefix=a | either --output FILE",
        "restore | --output=x;--dry-run | --dry-run needs --prefix",
        "restore | --output=. | must be a file",
        "restore | --prefix=a;--overwrite | needs --output",
        "restore | --prefix=a | --prefix needs --at",
        "restore | --prefix=a;--bump-revision=1 | needs --output",
        "run | --schedule=nightly | five fields of cron",
        "run | --test-schedule=0 0 30 2 * | does not exist",
        "run | --time-zone=Berlin | as Europe/Berlin",
        "run | --retention=0d | as 7d or 36h",
        "run | --listen=2382 | must be HOST:PORT",
        "prune | --dry-run | --retention: must be",
        "save | --recipient= | begins with age1",
        "save | --recipient=age1abc | begins with age1",
        "verify | --identity=pom.xml | from age-keygen",
        "list | --s3-region=x | needs a target s3://"
      })
  void aWrongOptionIsExplained(String verb, String options, String text) {
    backup.fails("InvalidOption", text, verb, options.split(";", -1));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "backups",
        "file://backups",
        "s3://",
        "s3://key:secret@bucket",
        "s3://bucket/../other"
      })
  void aWrongTargetIsExplained(String url) {
    var target = List.of(url, "--s3-endpoint=invalid");
    new Backup(directory, target, backup.endpoints())
        .fails("InvalidOption", "TARGET must be", "list");
  }

  @Test
  void anEmptyTargetDiffersFromAMissingOne() throws IOException {
    var result = directory.resolve("result");
    backup.fails("NoBackup", "there is no backup", "verify", "--result-file=" + result);
    assertTrue(Files.readString(result).contains("NoBackup"));
    Files.delete(directory.resolve("target"));
    backup.fails("BucketMissing", "create or mount it", "list");
  }

  @Test
  void aLaterFormatIsRefused() throws IOException {
    Files.createFile(
        Files.createDirectories(directory.resolve("target/0123456789abcdef/full"))
            .resolve("1.v2.db"));
    backup.fails("Failed", "use a later release", "prune", "--retention=1d");
  }
}
