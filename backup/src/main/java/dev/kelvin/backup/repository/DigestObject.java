package dev.kelvin.backup.repository;

import dev.kelvin.proto.history.Mark;
import java.time.DateTimeException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * An object with a digest of what the live cluster had at a mark. That of a snapshot also tells
 * that the snapshot was there, and for whom. docs/internals/backup-format.md describes the names.
 *
 * @param recipients their {@link Codec#fingerprint}
 * @param snapshotChecksum empty for a {@link Occasion#TEST}
 */
@NullMarked
public record DigestObject(
    String timeline,
    Mark mark,
    Occasion occasion,
    String recipients,
    String snapshotChecksum,
    String checksum,
    boolean encrypted)
    implements StoredObject {
  private static final Pattern NAME =
      Pattern.compile(
          "([0-9a-f]{16})/digests/([^_]+)_([^_]+)_([a-z]+)_([0-9a-z]+)_([0-9a-f]*)_([0-9a-f]+)"
              + "\\.v1\\.digest\\.zst(\\.age)?");

  /** Why a digest was taken. */
  public enum Occasion {
    /** With a snapshot that no writer of changes has taken. */
    SINGLE,
    /** With the snapshot that the first changes of a timeline follow. */
    FIRST,
    /** With a later snapshot of a writer of changes. */
    LATER,
    /** Between snapshots. */
    TEST
  }

  @Override
  public String name() {
    return "%s/digests/%s_%s_%s_%s_%s.v1.digest.zst%s"
        .formatted(
            timeline,
            BackupObject.format(mark),
            occasion.name().toLowerCase(Locale.ROOT),
            recipients,
            snapshotChecksum,
            checksum,
            encrypted ? ".age" : "");
  }

  /** Returns empty for another file. */
  static Optional<DigestObject> parse(String name) {
    var match = NAME.matcher(name);
    try {
      return Optional.of(match)
          .filter(Matcher::matches)
          .map(
              _ ->
                  new DigestObject(
                      match.group(1).intern(),
                      BackupObject.mark(match.group(2), match.group(3)),
                      Occasion.valueOf(match.group(4).toUpperCase(Locale.ROOT)),
                      match.group(5),
                      match.group(6),
                      match.group(7),
                      match.group(8) != null))
          .filter(digest -> digest.name().equals(name));
    } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeException e) {
      return Optional.empty();
    }
  }

  public boolean isOf(BackupObject snapshot) {
    return snapshotChecksum.equals(snapshot.checksum());
  }

  public Point point() {
    return Extent.at(mark).end();
  }
}
