package dev.kelvin.store.command;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.migration.MigrationPhase;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Packs records into requests of a bounded size. What must take effect at once and does not fit
 * into one becomes a group.
 */
@NullMarked
public final class ReplayRequests {
  private static final int MAX_BYTES = 512 << 10;

  /** Counts for the objects that a member makes of a record. */
  private static final int RECORD_BYTES = 128;

  private final LongSupplier groupIds;
  private final Consumer<ReplayRequest.Builder> receiver;
  private final List<JournalRecord> whole = new ArrayList<>();
  private final List<JournalRecord> open = new ArrayList<>();
  private int maxEventBytes = Integer.MAX_VALUE;
  private long wholeBytes;
  private long openBytes;
  private long sentRevision;
  private long group;
  private int parts;

  /**
   * Begins after the revision that the receiver has.
   *
   * @param groupIds never 0, and not those of another sender
   */
  public ReplayRequests(
      long revision, LongSupplier groupIds, Consumer<ReplayRequest.Builder> receiver) {
    sentRevision = revision;
    this.groupIds = groupIds;
    this.receiver = receiver;
  }

  /**
   * Has larger events sent in parts, for a standby that takes smaller requests than its primary.
   */
  public void splitEventsBeyond(int bytes) {
    maxEventBytes = Math.max(MAX_BYTES, bytes);
  }

  /** The revision that the receiver has by now. */
  public long revision() {
    return sentRevision;
  }

  /** Adds a record, which takes effect together with its neighbours of the same revision. */
  public void add(JournalRecord entry) {
    if (entry.getEvent().getSerializedSize() <= maxEventBytes) {
      addWhole(entry);
      return;
    }
    // An event must have a key, so the last byte of that stays with it.
    var key = entry.getEvent().getKey();
    addParts(entry, key.substring(0, key.size() - 1), KeyValue.Builder::setKey);
    addParts(entry, entry.getEvent().getValue(), KeyValue.Builder::setValue);
    var rest = entry.toBuilder();
    rest.getEventBuilder().setKey(key.substring(key.size() - 1)).clearValue();
    addWhole(rest.build());
  }

  private void addParts(
      JournalRecord entry, ByteString bytes, BiConsumer<KeyValue.Builder, ByteString> field) {
    for (int from = 0; from < bytes.size(); from += MAX_BYTES / 2) {
      var part = JournalRecord.newBuilder().setRevision(entry.getRevision());
      field.accept(
          part.getEventPartBuilder(),
          bytes.substring(from, Math.min(bytes.size(), from + MAX_BYTES / 2)));
      addWhole(part.build());
    }
  }

  private void addWhole(JournalRecord entry) {
    int bytes = RECORD_BYTES + entry.getSerializedSize();
    if (!open.isEmpty() && open.getLast().getRevision() != entry.getRevision()) {
      endRevision();
    } else if (openBytes + bytes > MAX_BYTES) {
      sendPart();
    }
    open.add(entry);
    openBytes += bytes;
  }

  /**
   * Adds a record that takes effect together with the events before it, and ends their revision.
   */
  public void attach(JournalRecord entry) {
    if (open.isEmpty() || open.getLast().getRevision() != entry.getRevision()) {
      add(entry);
    } else {
      open.add(entry);
      openBytes += RECORD_BYTES + entry.getSerializedSize();
    }
    endRevision();
  }

  /** Says that the last revision has no further events. */
  public void endRevision() {
    if (parts > 0) {
      endGroup();
      return;
    }
    if (wholeBytes + openBytes > MAX_BYTES) {
      flush();
    }
    whole.addAll(open);
    wholeBytes += openBytes;
    open.clear();
    openBytes = 0;
  }

  /** Sends the revisions that have ended. */
  public void flush() {
    if (!whole.isEmpty()) {
      receiver.accept(request().addAllRecords(whole));
      sentRevision = Math.max(sentRevision, whole.getLast().getRevision());
      whole.clear();
      wholeBytes = 0;
    }
  }

  /** Ends the migration, together with the records of the last revision. There must be one. */
  public void finish(Runnable beforeLastRequest) {
    sendPart();
    beforeLastRequest.run();
    receiver.accept(groupEnd().setEnd(MigrationPhase.DONE));
  }

  private ReplayRequest.Builder groupEnd() {
    return request().setGroup(group).setPart(parts);
  }

  private void endGroup() {
    long revision = open.getLast().getRevision();
    sendPart();
    receiver.accept(groupEnd());
    sentRevision = Math.max(sentRevision, revision);
    parts = 0;
  }

  private void sendPart() {
    if (open.isEmpty()) {
      return;
    }
    if (parts == 0) {
      flush();
      // A compaction may have left nothing of the revisions in between.
      whole.add(JournalRecord.newBuilder().setRevision(open.getLast().getRevision() - 1).build());
      flush();
      group = groupIds.getAsLong();
    }
    receiver.accept(request().setGroup(group).setPart(parts++).addAllRecords(open));
    open.clear();
    openBytes = 0;
  }

  private ReplayRequest.Builder request() {
    return ReplayRequest.newBuilder().setAfterRevision(sentRevision);
  }
}
