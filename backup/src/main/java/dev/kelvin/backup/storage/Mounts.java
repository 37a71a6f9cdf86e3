package dev.kelvin.backup.storage;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Finds volumes that should be mounted and are not. Their mount points look like empty targets.
 *
 * @param planned a table as {@code /etc/fstab}
 * @param present a table as {@code /proc/self/mounts}
 */
@NullMarked
record Mounts(Path planned, Path present) {
  static final Mounts OF_SYSTEM = new Mounts(Path.of("/etc/fstab"), Path.of("/proc/self/mounts"));

  private static final Pattern ENTRY = Pattern.compile("\\s*[^#\\s]\\S*\\s+(/\\S*).*");

  void requireMounted(Path directory) throws IOException {
    if (!Files.isReadable(planned) || !Files.isReadable(present)) {
      return;
    }
    var mounted = points(present);
    for (var point : points(planned)) {
      // A container or a chroot need not show its root as a mount.
      if (point.getNameCount() > 0 && directory.startsWith(point) && !mounted.contains(point)) {
        throw new BackupException(
            Reason.BUCKET_MISSING,
            "%s is a volume of %s, and is not mounted; mount it".formatted(point, planned));
      }
    }
  }

  private static List<Path> points(Path table) throws IOException {
    return new String(Files.readAllBytes(table), StandardCharsets.UTF_8)
        .lines()
        .map(ENTRY::matcher)
        .filter(Matcher::matches)
        .map(entry -> Path.of(entry.group(1).replace("\\040", " ")))
        .toList();
  }
}
