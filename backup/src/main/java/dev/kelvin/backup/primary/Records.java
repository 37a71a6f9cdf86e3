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
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Reads and extends the series of records in a destination. It asks for the next one by its name,
 * because a listing can lag. It also lists them now and then, because a lifecycle rule can leave
 * gaps. Thread-safe.
 */
@NullMarked
public final class Records {
  private static final String FOLDER = "primary/";
  private static final Pattern NAME = Pattern.compile(FOLDER + "([0-9]{1,18})\\.json");

  /** A bucket bills a listing as it does a dozen downloads. */
  private static final int READS_PER_LISTING = 12;

  private final Texts texts;
  private final AtomicLong reads = new AtomicLong();

  /** For other endpoints that have answered, whether they lead to this store. */
  private final Map<String, Boolean> aliases = new ConcurrentHashMap<>();

  private volatile Succession known = new Succession("", "", List.of(), false);
  private volatile long withoutNoteId;

  public Records(Texts texts) {
    this.texts = texts;
  }

  String place() {
    return texts.place();
  }

  /** As {@link #read(Standing)}, without a cluster. */
  public Succession read() throws IOException {
    return readFrom(0);
  }

  /**
   * Returns the records. A primary first writes its own again, if the home has lost it. No other
   * cluster can know that its record is the last. While nothing changes, this mostly takes two
   * requests, and one if there is no record.
   *
   * @throws BackupException if a record is damaged
   */
  public Succession read(Standing cluster) throws IOException {
    var own = cluster.state().getRecord();
    var read = readFrom(own.getNumber());
    // Until an agent has looked, a primary knows only the record that its switchover has ended.
    boolean ended =
        own.getTimelineId() == cluster.timelineId() && own.getEpoch() < cluster.state().getEpoch();
    return cluster.isPrimary() && cluster.hasHome() && !ended && read.hasLost(own) && isHomeOf(own)
        ? write(own)
        : read;
  }

  /** Asks for the given number too, which a listing may not show yet. */
  private Succession readFrom(long number) throws IOException {
    var before = known;
    var all = new ArrayList<>(before.all());
    boolean lists = reads.getAndIncrement() % READS_PER_LISTING == 0;
    if (!all.isEmpty() && !read(all.getLast().getNumber()).equals(Optional.of(all.getLast()))) {
      all.clear();
      lists = true;
    }
    var starts = new TreeSet<>(List.of(Succession.numberAfter(all), number));
    if (lists) {
      starts.add(number + 1);
      for (var name : texts.listTexts(FOLDER)) {
        var match = NAME.matcher(name);
        if (match.matches()) {
          starts.add(Long.parseLong(match.group(1)));
        }
      }
    }
    for (long start : starts) {
      var next =
          start < Succession.numberAfter(all) ? Optional.<PrimaryRecord>empty() : read(start);
      for (; next.isPresent(); next = read(Succession.numberAfter(all))) {
        all.add(next.get());
      }
    }
    boolean replica = (lists || !all.equals(before.all())) ? isReplica(all) : before.replica();
    var now = new Succession(texts.place(), texts.endpoint(), List.copyOf(all), replica);
    known = now;
    return now;
  }

  /** Two sites can also give their own stores the same name, which only the server can tell. */
  private boolean isReplica(List<PrimaryRecord> all) throws IOException {
    return !all.isEmpty()
        && (texts.isReplica(name(all.getLast().getNumber())) || !isHomeOf(all.getLast()));
  }

  /** Whether this destination is certainly the home that a record names. */
  private boolean isHomeOf(PrimaryRecord record) {
    return record.getHome().getPlace().equals(texts.place()) && hasStoreOf(record).orElse(false);
  }

  /** Whether this is the store that a record names. Empty if that one does not answer. */
  Optional<Boolean> hasStoreOf(PrimaryRecord record) {
    var endpoint = record.getEndpoint();
    if (endpoint.isEmpty() || endpoint.equals(texts.endpoint())) {
      return Optional.of(true);
    }
    try {
      if (!aliases.containsKey(endpoint)) {
        aliases.put(endpoint, texts.isAlsoAt(endpoint));
      }
    } catch (IOException | BackupException e) {
      // The next listing tries again.
    }
    return Optional.ofNullable(aliases.get(endpoint));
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

  private Optional<PrimaryRecord> read(long number) throws IOException {
    return texts.readText(name(number)).map(text -> parse(number, text));
  }

  private PrimaryRecord parse(long number, String text) {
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
        "%s in %s is damaged; delete it, and the primary's kelvin backup run writes its record again"
            .formatted(name(number), texts.place()));
  }

  /**
   * Tries to write the record that follows those that were read. Another cluster can be first, and
   * an answer can get lost, so only the result tells who has succeeded.
   */
  Succession append(Succession read, PrimaryRecord.Builder record) throws IOException {
    return write(
        record.setNumber(Math.max(record.getNumber(), Succession.numberAfter(read.all()))).build());
  }

  private Succession write(PrimaryRecord record) throws IOException {
    requireConditions();
    long number = record.getNumber();
    texts.createText(name(number), JsonFormat.printer().print(record));
    var after = readFrom(number);
    if (Succession.numberAfter(after.all()) <= number) {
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

  private static String name(long number) {
    return FOLDER + number + ".json";
  }
}
