package dev.kelvin.store.scan;

import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.Past;
import dev.kelvin.store.rocks.RowFormat;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Merges events with the other records. A page never ends between the last event of a revision and
 * the record after it, because one command may have written both.
 */
@NullMarked
final class JournalPage {
  private final DatabaseSource source;
  private final AuthorRows authors;
  private final long lastSequence;
  private final ChangesResponse.Builder page = ChangesResponse.newBuilder();
  private final JournalPosition.Builder through;
  private JournalRecord upcoming = JournalRecord.getDefaultInstance();
  private long bytes;

  JournalPage(DatabaseSource source, JournalPosition after, long lastSequence) {
    this.lastSequence = lastSequence;
    this.source = source;
    authors = new AuthorRows(source);
    page.setAfter(after);
    through = after.toBuilder();
  }

  ChangesResponse.Builder read() {
    long last = source.events(through.getRevision() + 1, through.getEvents(), this::addEvent);
    if (last == source.revision()) {
      endRevision(last);
    }
    return page.setThrough(through);
  }

  private boolean addEvent(Change change) {
    if (change.sub() == 0) {
      endRevision(change.revision() - 1);
    }
    if (isFull()) {
      return false;
    }
    var event = JournalRecord.newBuilder().setRevision(change.revision()).setEvent(change.kv());
    if (change.sub() == 0) {
      authors.ofHeld(change.revision()).ifPresent(event::setAuthor);
    }
    add(event.build());
    through.setEvents(change.sub() + 1);
    return true;
  }

  private void endRevision(long revision) {
    through.setRevision(revision).clearEvents();
    for (var entry = next(); entry != null && entry.getRevision() <= revision; entry = next()) {
      add(entry);
      through.setSequence(entry.getSequence());
      if (isFull()) {
        return;
      }
    }
  }

  private @Nullable JournalRecord next() {
    if (through.getSequence() == source.meta().journal().getSequence()) {
      return null;
    }
    if (upcoming.getSequence() <= through.getSequence()) {
      upcoming =
          JournalRows.parse(
              JournalRecord.parser(),
              source.get(RowFormat.numbered(RowFormat.JOURNAL, through.getSequence() + 1)));
    }
    return upcoming;
  }

  private boolean isFull() {
    return bytes >= Past.PAGE_BYTES || through.getSequence() == lastSequence;
  }

  private void add(JournalRecord entry) {
    page.addRecords(entry);
    bytes += JournalRows.RECORD_HEAP_BYTES + entry.getSerializedSize();
  }
}
