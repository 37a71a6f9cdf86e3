package dev.kelvin.server.undo;

import static dev.kelvin.server.undo.RefusedException.require;
import static dev.kelvin.server.undo.RefusedException.requireCursor;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.history.Author;
import dev.kelvin.proto.history.TimedVersion;
import dev.kelvin.proto.undo.UndoChange;
import dev.kelvin.proto.undo.UndoCursor;
import dev.kelvin.proto.undo.UndoFile;
import dev.kelvin.proto.undo.UndoRequest;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.store.model.KeyHistories;
import dev.kelvin.store.model.KeyHistories.Versions;
import dev.kelvin.store.model.Version;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Goes through the keys of an undo for one step, and finds what each is to be: as at a revision, as
 * before the last changes of an author or of some revisions, or as in a file.
 */
final class Source {
  static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

  /** A step ends when it has read so much. Its response is no longer. */
  static final int STEP_BYTES = 1 << 20;

  /** What a row counts beside its key. */
  private static final int ROW_BYTES = 256;

  /** A value can have to be compared, which is cheap. */
  private static final int VALUE_BYTES_PER_BYTE = 16;

  private final UndoRequest request;
  private final KeyHistories store;
  private final UndoCursor.Builder cursor;
  private final long previewRevision;
  private final Set<Long> revisions;
  private final Iterator<UndoFile.Entry> entries;
  private UndoFile.@Nullable Entry entry;
  private long readBytes;
  private boolean ended;

  Source(UndoRequest request, KeyHistories store, UndoCursor.Builder cursor) {
    this.request = request;
    this.store = store;
    this.cursor = cursor;
    previewRevision = cursor.getPlan().getRevision();
    revisions = Set.copyOf(request.getRevisionsList());
    entries = request.getFile().getEntriesList().iterator();
    entry = entries.hasNext() ? entries.next() : null;
  }

  /** Whether {@link #peek} has found the end of the keys. */
  boolean hasEnded() {
    return ended;
  }

  /** Returns the change of the next key, which can be empty; or null at the end of the step. */
  @Nullable Change peek() {
    if (readBytes >= STEP_BYTES
        || (request.hasFile() && entry == null && !request.getFile().getEnds())) {
      return null;
    }
    var stored = request.hasFile() && !request.getFile().getPrune() ? null : firstStored();
    if (entry != null && (stored == null || ORDER.compare(key(entry), stored.key()) <= 0)) {
      require(
          ORDER.compare(key(entry), cursor.getKey()) >= 0,
          "the entries of a file must be in the order of their keys, and have each key once");
      return change(entry, cursor.getEntry());
    }
    ended = stored == null;
    if (stored == null || (selects() && !readAuthors(stored))) {
      return null;
    }
    var authorship = cursor.getAuthorship();
    long reverted = isReverted() ? authorship.getFirstRevision() - 1 : previewRevision;
    return change(stored, selects() ? reverted : request.getSourceRevision());
  }

  /** Goes on after the key that {@link #peek} has returned. */
  void pass(Change change) {
    var before = change.before();
    long valueBytes = change.valueBytes() + (before == null ? 0 : store.valueBytes(before));
    readBytes += ROW_BYTES + change.key().size() + valueBytes / VALUE_BYTES_PER_BYTE;
    cursor.setKey(change.key().concat(KeyPrefix.ZERO)).clearAuthorship();
    if (isEntry(change)) {
      cursor.setEntry(cursor.getEntry() + 1);
      entry = entries.hasNext() ? entries.next() : null;
    }
  }

  private @Nullable Versions firstStored() {
    var from = cursor.getKey();
    if (request.getKeysCount() == 0) {
      return store.first(ORDER.compare(from, request.getPrefix()) < 0 ? request.getPrefix() : from);
    }
    return request.getKeysList().stream()
        .filter(key -> ORDER.compare(key, from) >= 0)
        .min(ORDER)
        .map(store::of)
        .orElse(null);
  }

  private ByteString key(UndoFile.Entry of) {
    var key = request.getPrefix().concat(of.getSuffix());
    require(
        !key.isEmpty(),
        "the prefix must not be empty, because a key of the file is only its prefix");
    return key;
  }

  private boolean isEntry(Change change) {
    return request.hasFile() && !change.deletes();
  }

  private Change change(UndoFile.Entry of, long number) {
    var versions = store.of(key(of));
    var after =
        of.getTooLarge()
            ? new Version(0, 0, 0, 1, of.getLease(), null, Integer.MAX_VALUE)
            : new Version(0, 0, 0, 1, of.getLease(), of.getValue());
    return new Change(store, versions, Change.live(versions, previewRevision), after, number);
  }

  private Change change(Versions versions, long revision) {
    var after = request.hasFile() ? null : Change.live(versions, revision);
    return new Change(store, versions, Change.live(versions, previewRevision), after, revision);
  }

  /** Returns what a cursor needs to find a change again. */
  UndoCursor.Pending pending(Change change) {
    var pending = UndoCursor.Pending.newBuilder();
    return isEntry(change)
        ? pending.setEntry(change.source()).build()
        : pending.setKey(change.key()).setSourceRevision(change.source()).build();
  }

  /** The reverse of {@link #pending}. The request has the entries of the file in the same order. */
  Change change(UndoCursor.Pending pending) {
    var key = pending.getKey();
    var next = entry;
    if (key.isEmpty() && next != null) {
      entry = entries.hasNext() ? entries.next() : null;
      return change(next, pending.getEntry());
    }
    require(!key.isEmpty(), "the file must have the entries that txn_entries has named");
    requireCursor(
        pending.getSourceRevision() >= request.getSourceRevision()
            && (request.getKeysCount() == 0
                ? key.startsWith(request.getPrefix())
                : request.getKeysList().contains(key)));
    return change(store.of(key), pending.getSourceRevision());
  }

  private boolean selects() {
    return !request.getAuthor().isEmpty() || !revisions.isEmpty();
  }

  /** Whether the last change of the current key is one of those that are to go back. */
  private boolean isReverted() {
    return cursor.getAuthorship().getFirstRevision() > cursor.getAuthorship().getLaterRevision();
  }

  /** Returns false if the step ends among the changes of the key. */
  private boolean readAuthors(Versions versions) {
    var found = cursor.getAuthorshipBuilder();
    long first = request.getSourceRevision();
    requireCursor(
        (found.getFirstRevision() == 0 || found.getFirstRevision() > first)
            && (found.getLaterRevision() == 0 || found.getLaterRevision() > first));
    for (var next = versions.after(Math.max(first, found.getReadRevision()));
        next != null && next.mod() <= previewRevision;
        next = versions.after(next.mod())) {
      if (readBytes >= STEP_BYTES) {
        cursor.setKey(versions.key());
        return false;
      }
      readBytes += ROW_BYTES;
      boolean selected = revisions.contains(next.mod());
      if (revisions.isEmpty()) {
        var author = store.author(next.mod());
        selected = author.isPresent() && author.get().getUser().equals(request.getAuthor());
        found.setAnonymous(found.getAnonymous() || author.isEmpty());
      }
      if (selected && found.getFirstRevision() <= found.getLaterRevision()) {
        found.setFirstRevision(next.mod());
      } else if (!selected && found.getFirstRevision() != 0) {
        found.setLaterRevision(next.mod());
      }
      found.setReadRevision(next.mod());
    }
    return true;
  }

  /** Returns the line of the plan if others have built on a change of the current key. */
  @Nullable UndoChange overwritten(Change change) {
    var found = cursor.getAuthorship();
    var later =
        found.getLaterRevision() == 0 ? null : change.versions().at(found.getLaterRevision());
    if (later == null) {
      return null;
    }
    var line = UndoChange.newBuilder().setKey(change.key()).setPartlyReverted(isReverted());
    var author = store.author(later.mod());
    if (!revisions.isEmpty()) {
      // An earlier attempt can have taken it back.
      boolean undone =
          author.filter(by -> by.getCause() == Author.Cause.UNDO).isPresent()
              && change(change.versions(), found.getFirstRevision() - 1).isEmpty();
      return undone ? null : line.setNote("written again since then").build();
    }
    var shown = TimedVersion.newBuilder();
    shown.getKvBuilder().setModRevision(later.mod());
    author.ifPresent(shown::setAuthor);
    return line.setLater(shown).build();
  }
}
