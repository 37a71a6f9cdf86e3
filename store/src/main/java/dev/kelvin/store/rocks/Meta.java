package dev.kelvin.store.rocks;

import dev.kelvin.format.Feature;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.store.command.MemberBytes;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.JournalPositions;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Position;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.store.model.Standbys;
import dev.kelvin.store.model.UnknownFormatException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * The state of the store as a whole after its last batch. It is one row, which every batch writes.
 *
 * @param applied last log entry that was applied
 * @param revision current revision, from 1
 * @param compact revision of the last compaction; -1 before the first, because 0 can be compacted
 * @param indexed whether the rows of newest versions and of leases' keys include the current
 *     revision; until they do, readers must use the history
 * @param users whether the cluster has ever had users or roles
 * @param journal what cluster format 2 adds
 */
public record Meta(
    Position applied,
    long revision,
    long compact,
    ClusterState cluster,
    boolean indexed,
    boolean users,
    JournalState journal) {
  public static final byte[] ROW = RowFormat.meta("state");
  static final Meta START = new Meta(Position.START, 1, -1, ClusterState.EMPTY);

  /** Format of the row in a store that needs no other one. */
  private static final int PLAIN = 1;

  /**
   * Format of the row while the rows of a large revision are being indexed. A build that does not
   * know this format must not read these rows.
   */
  private static final int UNINDEXED = 2;

  /** The newest format that this build reads. */
  static final int NEWEST = UNINDEXED + Feature.ALL_STORE_FLAGS;

  public Meta(Position applied, long revision, long compact, ClusterState cluster) {
    this(applied, revision, compact, cluster, true, false, Journals.NONE);
  }

  public Meta withIndexed(boolean now) {
    return new Meta(applied, revision, compact, cluster, now, users, journal);
  }

  public Meta withJournal(JournalState state) {
    return new Meta(applied, revision, compact, cluster, indexed, users, state);
  }

  public Meta withRevisions(long current, long compacted) {
    return new Meta(applied, current, compacted, cluster, indexed, users, journal);
  }

  public RevisionSkips skips() {
    return RevisionSkips.of(journal);
  }

  public long timelineId() {
    return Standbys.timelineId(journal, cluster.id());
  }

  /** The result has no time. */
  public HistoryStatus status() {
    return HistoryStatus.newBuilder()
        .setClusterId(timelineId())
        .addAllAncestors(cluster.ancestors())
        .addAllAncestors(journal.getStandby().getEarlierTimelineIdsList())
        .setStandby(journal.getStandby().toBuilder().clearProgress().clearRecord())
        .setClusterFormat(Journals.clusterFormat(journal))
        .setNow(
            Mark.newBuilder().setPosition(JournalPositions.of(revision, journal.getSequence(), 0)))
        .setCompactRevision(Math.max(0, compact))
        .setLastMarkTimeMillis(journal.getLastMark().getTimeMillis())
        .build();
  }

  /**
   * Returns the format of the row, which is also that of the whole store. It keeps out builds that
   * would let everybody in for lack of users, leave gaps in the journal or among the authors, let a
   * standby take writes, drop read limits, serve skipped revisions, or ignore who is primary.
   */
  public int format() {
    return (indexed ? PLAIN : UNINDEXED)
        + (users ? Feature.USERS.storeFlag() : 0)
        + (Journals.isOn(journal) ? Feature.JOURNAL.storeFlag() : 0)
        + (Journals.hasAuthors(journal) ? Feature.AUTHORS.storeFlag() : 0)
        + ((Standbys.areAllowed(journal) ? Feature.STANDBY.storeFlag() : 0)
            | (journal.getReadLimits() ? Feature.READ_LIMITS.storeFlag() : 0))
        + ((journal.getSkipsCount() > 0 ? Feature.SKIPPED_REVISIONS.storeFlag() : 0)
            | (journal.getStandby().hasRecord() ? Feature.PRIMARY_RECORD.storeFlag() : 0));
  }

  /**
   * @throws UnknownFormatException if this build does not read a store of this format
   */
  public static void check(int format) {
    if (format < PLAIN || format > NEWEST) {
      throw new UnknownFormatException(
          "store of format %d, this build reads up to %d%s"
              .formatted(format, NEWEST, UnknownFormatException.REMEDY));
    }
  }

  public byte[] encode() {
    var bytes = new ByteArrayOutputStream(256);
    try (var out = new DataOutputStream(bytes)) {
      out.writeInt(format());
      out.writeLong(applied.index());
      out.writeLong(applied.term());
      out.writeLong(revision);
      out.writeLong(compact);
      MemberBytes.write(out, cluster);
      out.write(journal.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /**
   * @param row null if nothing was written to the database yet
   * @throws UnknownFormatException if this version cannot read the row
   */
  public static Meta decode(byte[] row) {
    if (row == null) {
      return START;
    }
    try (var in = new DataInputStream(new ByteArrayInputStream(row))) {
      int format = in.readInt();
      check(format);
      int flags = format - PLAIN;
      boolean journal =
          (flags & (Feature.JOURNAL.storeFlag() | Feature.SKIPPED_REVISIONS.storeFlag())) != 0;
      return new Meta(
          new Position(in.readLong(), in.readLong()),
          in.readLong(),
          in.readLong(),
          MemberBytes.readCluster(in),
          (flags & (UNINDEXED - PLAIN)) == 0,
          (flags & Feature.USERS.storeFlag()) != 0,
          journal ? JournalState.parseFrom(in.readAllBytes()) : Journals.NONE);
    } catch (IOException e) {
      throw new UnknownFormatException("the store's state row is damaged");
    }
  }
}
