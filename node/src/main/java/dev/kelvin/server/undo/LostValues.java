package dev.kelvin.server.undo;

import com.google.common.hash.Hashing;
import dev.kelvin.proto.history.Author;
import dev.kelvin.proto.undo.UndoCursor;
import dev.kelvin.store.model.KeyHistories;
import dev.kelvin.store.model.KeyHistories.Versions;
import dev.kelvin.store.model.Version;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the other halves of renames. If a key that somebody has deleted is skipped, a new key with
 * its value may be the last copy, and must stay.
 */
final class LostValues {
  /** Whether a key may be deleted, and since when that is known. */
  enum Copy {
    NONE,
    PLANNED,
    UNPLANNED
  }

  /** They are in every cursor. Beyond them, all keys stay that may be such copies. */
  private static final int MAX_VALUES = 1000;

  private final KeyHistories store;
  private final UndoCursor.LostValues.Builder lost;
  private final long afterRevision;
  private final long previewRevision;

  /** The places in the list, by the length of a value and then by its fingerprint. */
  private final Map<Integer, Map<Long, Integer>> places = new HashMap<>();

  /** Only the deletions between the two revisions count. */
  LostValues(
      KeyHistories store,
      UndoCursor.LostValues.Builder lost,
      long afterRevision,
      long previewRevision) {
    this.store = store;
    this.lost = lost;
    this.afterRevision = afterRevision;
    this.previewRevision = previewRevision;
    RefusedException.requireCursor(lost.getValuesCount() <= MAX_VALUES);
    for (int i = 0; i < lost.getValuesCount(); i++) {
      long fingerprint = lost.getValues(i).getFingerprint();
      placesOf(fingerprint).put(fingerprint, i);
    }
  }

  private Map<Long, Integer> placesOf(long fingerprint) {
    return places.computeIfAbsent((int) (fingerprint >>> Integer.SIZE), _ -> new HashMap<>());
  }

  private long fingerprint(Version version) {
    var value = store.value(version);
    return (long) value.size() << Integer.SIZE
        | Hashing.crc32c().hashBytes(value.asReadOnlyByteBuffer()).padToLong();
  }

  /** Notes what a key that stays as it is has lost by its first change and by its last deletion. */
  void skip(Change change) {
    var versions = change.versions();
    var before = change.before();
    add(versions, versions.after(afterRevision));
    add(versions, versions.at(before == null ? previewRevision : before.create() - 1));
  }

  private void add(Versions versions, @Nullable Version deletion) {
    long revision = deletion != null && deletion.deleted() ? deletion.mod() : 0;
    if (revision <= afterRevision || revision > previewRevision || endedLease(revision)) {
      return;
    }
    var deleted = Change.live(versions, revision - 1);
    if (deleted == null || store.valueBytes(deleted) == 0) {
      return;
    }
    long fingerprint = fingerprint(deleted);
    var place = placesOf(fingerprint).get(fingerprint);
    if (place != null) {
      var known = lost.getValuesBuilder(place);
      known
          .setWrittenRevision(Math.min(deleted.mod(), known.getWrittenRevision()))
          .setDeletedRevision(Math.max(revision, known.getDeletedRevision()));
    } else if (lost.getValuesCount() < MAX_VALUES) {
      placesOf(fingerprint).put(fingerprint, lost.getValuesCount());
      lost.addValuesBuilder()
          .setFingerprint(fingerprint)
          .setWrittenRevision(deleted.mod())
          .setDeletedRevision(revision);
    } else {
      lost.setUnlistedRevision(Math.max(revision, lost.getUnlistedRevision()));
    }
  }

  private boolean endedLease(long revision) {
    var cause = store.author(revision).map(Author::getCause).orElse(Author.Cause.REQUEST);
    return cause == Author.Cause.LEASE_EXPIRY || cause == Author.Cause.LEASE_REVOCATION;
  }

  /** Compares the value of a key that is to be deleted, and the one with which it was created. */
  Copy copy(Change change) {
    var before = change.before();
    if (before == null || !change.deletes() || places.isEmpty()) {
      return Copy.NONE;
    }
    int place = placeOf(before);
    if (place < 0 && before.version() > 1) {
      place = placeOf(Change.live(change.versions(), before.create()));
    }
    if (place >= 0) {
      return place < lost.getPlanned() ? Copy.PLANNED : Copy.UNPLANNED;
    }
    return before.create() <= lost.getUnlistedRevision() ? Copy.UNPLANNED : Copy.NONE;
  }

  private int placeOf(@Nullable Version version) {
    var ofLength = version == null ? null : places.get(store.valueBytes(version));
    if (version == null || ofLength == null) {
      return -1;
    }
    int place = ofLength.getOrDefault(fingerprint(version), -1);
    if (place < 0) {
      return -1;
    }
    var original = lost.getValues(place);
    // A key that came after the deletion, with a lease, is a registration with a common value.
    boolean registers = version.lease() != 0 && version.mod() > original.getDeletedRevision();
    return version.mod() > original.getWrittenRevision() && !registers ? place : -1;
  }
}
