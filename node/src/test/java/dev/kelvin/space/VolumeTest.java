package dev.kelvin.space;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeTest {
  private static final long MIB = 1 << 20;
  private static final long BLOCK = 4096;

  @TempDir Path dir;

  @Test
  void filesCountOnceAgainstTheSizeThatAppliesNow() throws IOException {
    var data = Files.createDirectories(dir.resolve("data/store")).getParent();
    var table = Files.write(data.resolve("store/1.sst"), new byte[(int) MIB + 1]);
    Files.createLink(data.resolve("store/checkpoint.sst"), table);
    Files.write(dir.resolve("of-a-neighbour"), new byte[(int) MIB]);
    var limit = new AtomicLong(8 * MIB);
    var volume =
        new Volume(
            Files.createSymbolicLink(dir.resolve("link"), data),
            dir.resolve("link/store"),
            Files.getFileStore(dir),
            new DiskSize(8 * MIB, limit::get));
    long total = Files.getFileStore(dir).getTotalSpace();
    long files = MIB + 3 * BLOCK;

    assertEquals(new Volume.Space(8 * MIB, 8 * MIB - files, files, total, files), volume.measure());
    assertEquals(8 * MIB - 2 * BLOCK, volume.storeLimitBytes());
    limit.set(MIB);
    assertEquals(new Volume.Space(MIB, 0, files, total, MIB), volume.measure());
    limit.set(DiskSize.ANY);
    assertEquals(total, volume.measure().totalBytes());
    assertEquals(files, volume.measure().fileBytes());
  }
}
