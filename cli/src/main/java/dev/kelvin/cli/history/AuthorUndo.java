package dev.kelvin.cli.history;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Authors;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.history.TimedVersion;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a revision without the last changes of one user. A key goes back to its version
 * before those changes, unless somebody else has changed it since. It keeps no list of keys.
 */
@NullMarked
final class AuthorUndo implements KeySource {
  /** From this number of neighbours with one revision on, a stream pays. */
  private static final int STREAMED_KEYS = 16;

  private final Session session;
  private final String user;
  private final long afterRevision;
  private final long revision;

  AuthorUndo(Session session, String user, long afterRevision, long revision) {
    this.session = session;
    this.user = user;
    this.afterRevision = afterRevision;
    this.revision = revision;
  }

  /** What the user has done to one key. */
  private final class Fate {
    private final ByteString key;

    /** The revision of the first of the user's last changes; 0 if another's change is the last. */
    private long firstRevision;

    /** The last change of somebody else that followed one of the user. */
    private @Nullable TimedVersion later;

    private boolean authorUnknown;

    Fate(ByteString key, KeyEvents events) {
      this.key = key;
      events.take(key, this::add);
    }

    private void add(TimedVersion change) {
      authorUnknown |= !change.hasAuthor();
      if (change.getAuthor().getUser().equals(user)) {
        firstRevision = firstRevision == 0 ? change.getKv().getModRevision() : firstRevision;
      } else if (firstRevision != 0 || later != null) {
        firstRevision = 0;
        later = change;
      }
    }
  }

  private KeyEvents events(Keys.Range range) {
    var events = new KeyEvents(new ClusterHistory(session, range), range, afterRevision, revision);
    if (!events.hasAuthors()) {
      throw Authors.notRecorded();
    }
    return events;
  }

  /** Names the keys in which changes of the user stay, because others have built on them. */
  void report(Keys.Range range, long maxListed) throws IOException {
    var events = events(range);
    long kept = 0;
    long unknown = 0;
    boolean found = false;
    for (var key = events.nextKey(); key != null; key = events.nextKey()) {
      var fate = new Fate(key, events);
      var later = fate.later;
      unknown += fate.authorUnknown ? 1 : 0;
      found |= fate.firstRevision != 0 || later != null;
      if (later != null && ++kept <= maxListed) {
        var author = Authors.text(later.getAuthor());
        RestorePreview.printKey(
            session,
            "skip",
            key,
            "%schanged since%s at revision %d"
                .formatted(
                    fate.firstRevision == 0 ? "" : "earlier changes stay: ",
                    author.isEmpty() ? "" : " by " + author,
                    later.getKv().getModRevision()));
      }
    }
    if (unknown > 0) {
      session.say(
          "changes from before authors were recorded have none, and stay; this concerns "
              + RestorePreview.keys(unknown));
    }
    var name = Bytes.readable(ByteString.copyFromUtf8(user));
    if (!found) {
      session.say(
          "%s is the author of no change of these keys after revision %d"
              .formatted(name, afterRevision));
    } else if (kept > 0 && !session.json()) {
      session.println(
          "Others have changed %s since %s did. Their changes stay."
              .formatted(RestorePreview.keys(kept), name));
    }
  }

  @Override
  public Cursor open(ByteString key, ByteString end) throws IOException {
    var range = new Keys.Range(key, end);
    return new Merge(events(range), RevisionCursor.source(session, revision).open(key, end), end);
  }

  /** Replaces the keys that the user has changed last. */
  private final class Merge implements Cursor {
    private final KeyEvents events;
    private final Cursor current;
    private final ByteString end;
    private @Nullable KeyValue unchanged;
    private @Nullable Fate changed;

    // The last keys that all go back to one revision.
    private long runRevision;
    private int runKeys;
    private @Nullable Cursor run;
    private @Nullable KeyValue runHead;

    Merge(KeyEvents events, Cursor current, ByteString end) throws IOException {
      this.events = events;
      this.current = current;
      this.end = end;
      unchanged = current.next();
      changed = nextChanged();
    }

    private @Nullable Fate nextChanged() {
      for (var key = events.nextKey(); key != null; key = events.nextKey()) {
        var fate = new Fate(key, events);
        if (fate.firstRevision != 0) {
          return fate;
        }
      }
      return null;
    }

    @Override
    public @Nullable KeyValue next() throws IOException {
      for (var fate = changed; fate != null && !isBefore(unchanged, fate.key); fate = changed) {
        if (unchanged != null && unchanged.getKey().equals(fate.key)) {
          unchanged = current.next();
        }
        changed = nextChanged();
        var earlier = read(fate.key, fate.firstRevision - 1);
        if (earlier != null) {
          return earlier;
        }
      }
      var kv = unchanged;
      unchanged = kv == null ? null : current.next();
      return kv;
    }

    private static boolean isBefore(@Nullable KeyValue kv, ByteString key) {
      return kv != null
          && ByteString.unsignedLexicographicalComparator().compare(kv.getKey(), key) < 0;
    }

    private @Nullable KeyValue read(ByteString key, long atRevision) throws IOException {
      if (atRevision != runRevision) {
        endRun();
        runRevision = atRevision;
      }
      if (++runKeys < STREAMED_KEYS) {
        var request = RangeRequest.newBuilder().setKey(key).setRevision(atRevision).build();
        var found = session.throttling().call(Method.RANGE, request);
        return found.getKvsCount() == 0 ? null : found.getKvs(0);
      }
      if (run == null) {
        run = RevisionCursor.source(session, atRevision).open(key, end);
        runHead = run.next();
      }
      while (isBefore(runHead, key)) {
        runHead = run.next();
      }
      return runHead != null && runHead.getKey().equals(key) ? runHead : null;
    }

    private void endRun() {
      if (run != null) {
        run.close();
        run = null;
      }
      runKeys = 0;
    }

    @Override
    public void close() {
      endRun();
      current.close();
    }
  }
}
