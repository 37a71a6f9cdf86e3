package dev.kelvin.store.snapshot;

import dev.kelvin.format.RevisionClock;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.store.model.Standbys;
import dev.kelvin.store.rocks.ClosedStore;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.rocks.StoreDirectory;

/**
 * Skips revisions that a lost cluster may have used. Its clients are then told to start again, and
 * do not mistake new revisions for those that they know. A given number of revisions is skipped as
 * etcd does it: all up to there are marked as compacted.
 */
public final class RevisionBump {
  public static final long MAX = 1L << 48;

  /** In place of a number: {@link RevisionClock} chooses it, and the history stays. */
  public static final long AUTO = -1;

  private RevisionBump() {}

  /**
   * @throws IllegalArgumentException if the number is out of range
   */
  public static void check(long revisions) {
    if (revisions < AUTO || revisions > MAX) {
      throw new IllegalArgumentException("bump-revision must be from 0 to " + MAX);
    }
  }

  /**
   * Changes a store that was closed without an error. The change is durable. A standby keeps the
   * revisions of its primary.
   */
  public static void apply(
      StoreDirectory directory, StoreConfig config, long revisions, long nowMillis) {
    ClosedStore.change(
        directory,
        config,
        (meta, _) -> {
          if (!Standbys.hasOwnRevisions(meta.journal())) {
            return meta;
          }
          return revisions == AUTO ? skipped(meta, 0, nowMillis) : bumped(meta, revisions);
        });
  }

  /**
   * @param highest the highest revision of which more is known than the store has
   */
  static Meta skipped(Meta meta, long highest, long nowMillis) {
    long next = RevisionClock.nextRevision(Math.max(meta.revision(), highest), nowMillis);
    var journal = meta.journal().toBuilder();
    long compact = RevisionSkips.add(journal, meta.compact(), meta.revision(), next);
    return meta.withRevisions(next, compact).withJournal(journal.build());
  }

  public static Meta bumped(Meta meta, long revisions) {
    return revisions == 0 ? meta : compacted(meta, meta.revision() + revisions);
  }

  /** Returns a state at a revision without any history, and so without skips. */
  static Meta compacted(Meta meta, long revision) {
    return meta.withRevisions(revision, revision)
        .withJournal(meta.journal().toBuilder().clearSkips().build());
  }
}
