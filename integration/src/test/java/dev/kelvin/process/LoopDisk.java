package dev.kelvin.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kelvin.testing.Tmpfs;
import dev.kelvin.testing.Tools;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A file system in a file, which a test can freeze from outside the node that uses it: what writes
 * there then hangs, as on a volume that does not answer.
 */
final class LoopDisk implements AutoCloseable {
  private static final long SIZE = 1L << 30;

  private final Path directory;

  private LoopDisk(Path directory) {
    this.directory = directory;
  }

  /** Skips the test where this user may not mount. */
  static LoopDisk mount(Path directory) throws IOException, InterruptedException {
    Tools.assumeOnPath("mkfs.ext4", "mount", "fsfreeze");
    Files.createDirectories(directory);
    var image = directory.resolveSibling(directory.getFileName() + ".img");
    try (var file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(SIZE);
    }
    var said = Tmpfs.run(List.of("mkfs.ext4", "-q", "-F", image.toString()));
    if (said.isEmpty()) {
      said = Tmpfs.run(List.of("mount", "-o", "loop", image.toString(), directory.toString()));
    }
    assumeTrue(said.isEmpty(), "cannot mount a loop device (run as root): " + said);
    return new LoopDisk(directory);
  }

  void freeze() throws IOException, InterruptedException {
    var said = Tmpfs.run(List.of("fsfreeze", "--freeze", directory.toString()));
    if (!said.isEmpty()) {
      throw new IOException(said);
    }
  }

  void thaw() throws IOException, InterruptedException {
    var said = Tmpfs.run(List.of("fsfreeze", "--unfreeze", directory.toString()));
    if (!said.isEmpty()) {
      throw new IOException(said);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      // One that is frozen would keep its processes, and this one with them, for ever.
      Tmpfs.run(List.of("fsfreeze", "--unfreeze", directory.toString()));
      var said = Tmpfs.run(List.of("umount", "-l", directory.toString()));
      if (!said.isEmpty()) {
        throw new IOException(said);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
