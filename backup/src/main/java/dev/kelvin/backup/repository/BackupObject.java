package dev.kelvin.backup.repository;

import com.google.common.base.Splitter;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.store.model.JournalPositions;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * An object in a target. Its name says all but its size, so a listing tells what can be restored.
 * docs/internals/backup-format.md describes the names.
 */
@NullMarked
public record BackupObject(
    String timeline, Kind kind, Extent extent, String checksum, boolean encrypted, long bytes)
    implements StoredObject {
  private static final String VERSION = "1";
  private static final Pattern ANY_VERSION =
      Pattern.compile("([0-9a-f]{16})/[a-z]+/([^/]+)\\.v(\\d+)\\.([a-z]+)(\\.[a-z]+)?(\\.age)?");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** What an object contains. */
  public enum Kind {
    SNAPSHOT("full", "db.zst"),
    /** Pages of changes. */
    PART("changes", "pb.zst"),
    /** An archive of parts. */
    BUNDLE("changes", "zip"),
    /** A note that the cluster no longer had these changes. */
    GAP("gaps", "txt");

    private final String folder;
    private final String extension;

    Kind(String folder, String extension) {
      this.folder = folder;
      this.extension = extension;
    }
  }

  @Override
  public String name() {
    var stretch =
        kind == Kind.SNAPSHOT ? "" : format(extent.after()) + "_" + format(extent.through()) + "_";
    return "%s/%s/%s_%s.v%s.%s%s"
        .formatted(
            timeline,
            kind.folder,
            stretch + format(extent.mark()),
            checksum,
            VERSION,
            kind.extension,
            encrypted ? ".age" : "");
  }

  static String format(Mark mark) {
    return format(mark.getPosition())
        + "_"
        + TIME.format(Instant.ofEpochMilli(mark.getTimeMillis()));
  }

  private static String format(JournalPosition position) {
    return String.format(
        Locale.ROOT,
        "%016d.%d.%d",
        position.getRevision(),
        position.getSequence(),
        position.getEvents());
  }

  /**
   * Reads the name of an object.
   *
   * @return empty for a file that is not of a backup
   * @throws BackupException for an object that this release cannot read
   */
  static Optional<BackupObject> parse(String name, long bytes) {
    var match = ANY_VERSION.matcher(name);
    if (!match.matches()) {
      return Optional.empty();
    }
    if (!match.group(3).equals(VERSION)) {
      throw new BackupException(
          Reason.FAILED,
          name + " has the backup format " + match.group(3) + "; use a later release of Kelvin");
    }
    try {
      var fields = Splitter.on('_').splitToList(match.group(2));
      var extent = extent(fields);
      return Stream.of(Kind.values())
          .filter(kind -> kind.extension.startsWith(match.group(4)))
          .map(
              kind ->
                  new BackupObject(
                      match.group(1).intern(),
                      kind,
                      extent,
                      fields.getLast(),
                      name.endsWith(".age"),
                      bytes))
          .filter(object -> object.name().equals(name))
          .findFirst();
    } catch (NumberFormatException | IndexOutOfBoundsException | DateTimeException e) {
      return Optional.empty();
    }
  }

  private static Extent extent(List<String> fields) {
    int markAt = fields.size() - 3;
    var mark = mark(fields.get(markAt), fields.get(markAt + 1));
    return markAt == 0
        ? Extent.at(mark)
        : new Extent(position(fields.get(0)), position(fields.get(1)), mark);
  }

  static Mark mark(String position, String time) {
    return Mark.newBuilder()
        .setPosition(position(position))
        .setTimeMillis(TIME.parse(time, Instant::from).toEpochMilli())
        .build();
  }

  private static JournalPosition position(String text) {
    var numbers = Splitter.on('.').splitToList(text);
    return JournalPositions.of(
        Long.parseLong(numbers.get(0)),
        Long.parseLong(numbers.get(1)),
        Integer.parseInt(numbers.get(2)));
  }

  public boolean hasChanges() {
    return kind == Kind.PART || kind == Kind.BUNDLE;
  }
}
