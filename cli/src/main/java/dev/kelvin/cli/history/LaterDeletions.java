package dev.kelvin.cli.history;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Exchange;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchProgressRequest;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.history.VersionsRequest;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys that were deleted after a revision. A transaction cannot tell them from keys that
 * were absent all the time. A watch collects them. If it fails, or there are too many, each key
 * takes a call of its own.
 */
@NullMarked
final class LaterDeletions implements AutoCloseable {
  private static final int MAX_BYTES = 4 << 20;
  private static final int ENTRY_BYTES = 96;
  private static final long WATCH_ID = 1;
  private static final int TRIES = 2;

  private final Session session;
  private final Keys.Range range;
  private final long revision;
  private final Set<ByteString> deleted = new HashSet<>();
  private long deletedBytes;
  private long watchedRevision;
  private long currentRevision;
  private @Nullable Exchange<WatchRequest, WatchResponse> watch;

  LaterDeletions(Session session, Keys.Range range, long revision) {
    this.session = session;
    this.range = range;
    this.revision = revision;
    watchedRevision = revision;
  }

  /** Whether an absent key was deleted between the revision and the last {@link #catchUp}. */
  boolean contains(ByteString key) {
    if (watchedRevision >= currentRevision && deletedBytes <= MAX_BYTES) {
      return deleted.contains(key);
    }
    var request = VersionsRequest.newBuilder().setKey(key).build();
    var page = new ClusterHistory(session, range).versions(request);
    var versions = page.getVersionsList();
    if (versions.isEmpty() && page.getCompactRevision() > revision + 1) {
      throw new FailedException(Exit.FAILURE, "the changes since the preview are compacted");
    }
    return !versions.isEmpty() && versions.getFirst().getKv().getModRevision() > revision;
  }

  /** Reads the deletions up to now. Keys before the given one no longer matter. */
  void catchUp(ByteString firstKey) {
    currentRevision = Revisions.current(session, range);
    long deadlineNanos = System.nanoTime() + session.timeout().toNanos();
    int failures = 0;
    while (watchedRevision < currentRevision
        && failures < TRIES
        && System.nanoTime() < deadlineNanos) {
      try {
        poll(firstKey);
      } catch (IOException | ServerException e) {
        failures++;
        close();
      }
    }
  }

  private void poll(ByteString firstKey) throws IOException {
    var create =
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setWatchId(WATCH_ID)
                    .setKey(range.key())
                    .setRangeEnd(range.end())
                    .setStartRevision(watchedRevision + 1)
                    .setFragment(true)
                    .addFilters(WatchCreateRequest.FilterType.NOPUT))
            .build();
    if (watch == null) {
      watch = session.client().open(Method.WATCH, create, false);
      if (receive(watch).getCanceled()) {
        throw new IOException("refused the watch");
      }
    }
    var progress =
        WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance());
    watch.send(progress.build(), session.timeout());
    // A watch that lags ignores that request. The refusal of a duplicate always comes, and ends the
    // wait.
    watch.send(create, session.timeout());
    for (var response = receive(watch); !response.getCreated(); response = receive(watch)) {
      response.getEventsList().forEach(event -> remember(event.getKv().getKey(), firstKey));
      if (response.getEventsCount() == 0) {
        watchedRevision = Math.max(watchedRevision, response.getHeader().getRevision());
      }
    }
  }

  private static WatchResponse receive(Exchange<WatchRequest, WatchResponse> watch)
      throws IOException {
    var response = watch.next();
    if (response == null || (response.getCanceled() && !response.getCreated())) {
      throw new IOException("ended the watch");
    }
    return response;
  }

  private void remember(ByteString key, ByteString firstKey) {
    boolean matters = ByteString.unsignedLexicographicalComparator().compare(key, firstKey) >= 0;
    if (matters && deletedBytes <= MAX_BYTES && deleted.add(key)) {
      deletedBytes += ENTRY_BYTES + key.size();
    }
  }

  @Override
  public void close() {
    if (watch != null) {
      watch.close();
      watch = null;
    }
  }
}
