package dev.kelvin.app.logging;

import dev.kelvin.app.options.LogTarget;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Appends lines to a file. A full one is renamed as etcd does it: {@code etcd.log} becomes {@code
 * etcd-2027-01-31T12-00-00.000.log}. For one thread at a time.
 */
@NullMarked
final class LogFile extends OutputStream {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("-uuuu-MM-dd'T'HH-mm-ss.SSS").withZone(ZoneOffset.UTC);

  private final Path path;
  private final LogTarget.Rotation rotation;
  private final OutputStream console;
  private final boolean echo;

  /** A rotation hands it on to the next file. */
  private Set<PosixFilePermission> mode = PosixFilePermissions.fromString("rw-------");

  /** Null until a named pipe is opened, which waits for its reader. */
  private @Nullable FileOutputStream file;

  /**
   * @param console gets the lines that the file does not take
   * @param echo whether the console gets all lines
   */
  LogFile(Path path, LogTarget.Rotation rotation, OutputStream console, boolean echo)
      throws IOException {
    this.path = path;
    this.rotation = rotation;
    this.console = console;
    this.echo = echo;
    if (!Files.exists(path) || !Files.readAttributes(path, BasicFileAttributes.class).isOther()) {
      open();
    }
  }

  private FileOutputStream open() throws IOException {
    if (file == null) {
      file = append();
    }
    return file;
  }

  /** Lines name keys, users and addresses. A file that exists keeps the mode that it was given. */
  private FileOutputStream append() throws IOException {
    if (Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
      Files.newByteChannel(
              path,
              Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
              PosixFilePermissions.asFileAttribute(mode))
          .close();
    }
    return new FileOutputStream(path.toFile(), true);
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] line, int from, int length) throws IOException {
    try {
      if (rotation.maxBytes() > 0 && open().getChannel().size() + length > rotation.maxBytes()) {
        rotate();
      }
      open().write(line, from, length);
      if (!echo) {
        return;
      }
    } catch (IOException e) {
      // A full disk is just what somebody will look for in the log.
    }
    console.write(line, from, length);
  }

  private void rotate() throws IOException {
    var name = path.getFileName().toString();
    int dot = name.contains(".") ? name.lastIndexOf('.') : name.length();
    var stem = name.substring(0, dot);
    var ending = name.substring(dot);
    var now = Instant.now();
    if (Files.exists(path)) {
      mode = Files.getPosixFilePermissions(path);
      Files.move(path, path.resolveSibling(stem + TIME.format(now) + ending));
    }
    var full = open();
    file = append();
    full.close();
    var rotated =
        Pattern.compile(Pattern.quote(stem) + "-[0-9-]{10}T[0-9.-]{12}" + Pattern.quote(ending));
    try (var files = Files.list(path.resolveSibling("."))) {
      int newer = 0;
      for (var old :
          files
              .filter(other -> rotated.matcher(other.getFileName().toString()).matches())
              .sorted(Comparator.reverseOrder())
              .toList()) {
        var age = Duration.between(Files.getLastModifiedTime(old).toInstant(), now);
        if ((rotation.maxFiles() > 0 && newer >= rotation.maxFiles())
            || (rotation.maxDays() > 0 && age.toDays() >= rotation.maxDays())) {
          Files.delete(old);
        }
        newer++;
      }
    }
  }
}
