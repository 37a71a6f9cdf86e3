package dev.kelvin.backup;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** Writes a file that is either complete and durable, or not there. Only its owner can read it. */
@NullMarked
public final class AtomicFile {
  /** The end of a file's name while it is written. */
  public static final String UNFINISHED = ".part";

  private static final Set<Path> PARTS = ConcurrentHashMap.newKeySet();

  /** The source of a file's bytes. */
  public interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Looks at the whole content, and throws if the file must not get its name. */
  public interface Check {
    void accept(Path part) throws IOException;
  }

  private AtomicFile() {}

  public static void write(Path file, Content content) throws IOException {
    write(file, content, _ -> {});
  }

  public static void write(Path file, Content content, Check check) throws IOException {
    var directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    var part = Files.createTempFile(directory, "kelvin-", UNFINISHED);
    PARTS.add(part);
    try {
      try (var out = new BufferedOutputStream(Files.newOutputStream(part))) {
        content.writeTo(out);
      }
      sync(part);
      check.accept(part);
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
      sync(directory);
    } finally {
      PARTS.remove(part);
      Files.deleteIfExists(part);
    }
  }

  /** For a process that is interrupted. The writes of these files fail. */
  public static void deleteUnfinished() {
    PARTS.forEach(part -> part.toFile().delete());
  }

  /** Makes a file durable, or the names in a directory. */
  public static void sync(Path path) throws IOException {
    try (var channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
