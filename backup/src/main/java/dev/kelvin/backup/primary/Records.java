package dev.kelvin.backup.primary;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Failovers;
import dev.kelvin.backup.repository.Texts;
import dev.kelvin.proto.standby.Failover;
import dev.kelvin.proto.standby.PrimaryRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Reads and extends the series of records in a destination. It asks for each by its name, because a
 * listing can lag. Thread-safe.
 */
@NullMarked
public final class Records {
  private static final String FOLDER = "primary/";

  private final Texts texts;
  private volatile List<PrimaryRecord> known = List.of();
  private volatile long withoutNoteId;

  public Records(Texts texts) {
    this.texts = texts;
  }

  String place() {
    return texts.place();
  }

  /**
   * While nothing changes, this takes two requests, and one if there is no record.
   *
   * @throws BackupException if a record is damaged
   */
  public Succession read() throws IOException {
    var all = new ArrayList<>(known);
    if (!all.isEmpty() && !read(all.size() - 1).equals(Optional.of(all.getLast()))) {
      all.clear();
    }
    for (var next = read(all.size()); next.isPresent(); next = read(all.size())) {
      all.add(next.get());
    }
    known = List.copyOf(all);
    return new Succession(texts.place(), List.copyOf(all));
  }

  /** Returns the failover of 0.5.0 that has left a timeline. Its absence is asked for only once. */
  Optional<Failover> noteOf(long timelineId) throws IOException {
    if (withoutNoteId == timelineId) {
      return Optional.empty();
    }
    var note = new Failovers(texts).from(timelineId);
    withoutNoteId = note.isEmpty() ? timelineId : 0;
    return note;
  }

  private Optional<PrimaryRecord> read(int number) throws IOException {
    return texts.readText(name(number)).map(text -> parse(number, text));
  }

  private PrimaryRecord parse(int number, String text) {
    var record = PrimaryRecord.newBuilder();
    try {
      JsonFormat.parser().ignoringUnknownFields().merge(text, record);
      if (record.getNumber() == number && record.hasHome() && record.getTimelineId() != 0) {
        return record.build();
      }
    } catch (InvalidProtocolBufferException e) {
      // The exception below reports it.
    }
    throw new BackupException(
        Reason.DAMAGED,
        "%s in %s is damaged; delete the folder %s there, and run kelvin standby move at the primary"
            .formatted(name(number), texts.place(), FOLDER));
  }

  /**
   * Tries to write the record that follows those that were read. Another cluster can be first, and
   * an answer can get lost, so only the result tells who has succeeded.
   */
  Succession append(Succession read, PrimaryRecord.Builder record) throws IOException {
    requireConditions();
    int number = read.all().size();
    texts.createText(name(number), JsonFormat.printer().print(record.setNumber(number)));
    var after = read();
    if (after.all().size() <= number) {
      throw new BackupException(
          Reason.TARGET_UNREACHABLE, texts.place() + " does not show the new " + name(number));
    }
    return after;
  }

  /** Refuses a destination that lets two clusters write the same record. */
  public void requireConditions() throws IOException {
    var name = FOLDER + "probe";
    var text = "This object tests conditional writes.";
    boolean isNew = texts.createText(name, text);
    if (isNew && texts.createText(name, text)) {
      throw new BackupException(
          Reason.TARGET_REFUSED,
          texts.place()
              + " ignores conditional writes (If-None-Match), so two clusters could take over at once; a standby needs a bucket that honours them");
    }
  }

  private static String name(int number) {
    return FOLDER + number + ".json";
  }
}
