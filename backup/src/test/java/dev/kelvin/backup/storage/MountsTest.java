package dev.kelvin.backup.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MountsTest {
  @TempDir Path directory;

  @Test
  void onlyAVolumeThatIsPlannedAndAbsentIsRefused() throws IOException {
    var mounts =
        new Mounts(
            Files.writeString(
                directory.resolve("fstab"),
                """
                UUID=1 / ext4 defaults 0 1
                # nas:/old /mnt/old nfs defaults 0 0
                nas:/backups\t/mnt/my\\040nas nfs defaults 0 0
                /dev/sdb /srv ext4 defaults 0 2
                /dev/sdc none swap sw 0 0
                """),
            Files.writeString(directory.resolve("mounts"), "/dev/sdb /srv ext4 rw 0 0\n"));

    mounts.requireMounted(Path.of("/srv/backups"));
    mounts.requireMounted(Path.of("/mnt/old"));
    var refusal =
        assertThrows(
            BackupException.class, () -> mounts.requireMounted(Path.of("/mnt/my nas/kelvin")));
    assertTrue(refusal.getMessage().contains("/mnt/my nas is a volume"), refusal.getMessage());
  }

  @Test
  void aWriterDoesNotGoOnInTheEmptyDirectoryBelowItsVolume() throws IOException {
    var root = Files.createDirectory(directory.resolve("target"));
    var content = Files.writeString(directory.resolve("content"), "content");
    var target = new DirectoryTarget(root);
    target.upload("timeline/first", content);
    var volume = Files.move(root, directory.resolve("volume"));
    Files.createDirectory(root);

    var refusal =
        assertThrows(BackupException.class, () -> target.upload("timeline/second", content));
    assertEquals(Reason.BUCKET_MISSING, refusal.reason());

    Files.delete(root);
    Files.move(volume, root);
    target.upload("timeline/second", content);
  }
}
