package dev.kelvin.server.lock;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.proto.v3electionpb.LeaderResponse;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.InnerExchange;
import dev.kelvin.watch.WatchRequest;
import dev.kelvin.watch.WatchSink;
import dev.kelvin.watch.WatchStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Reports who leads an election: the current leader first, then each value that it proclaims, and
 * after a change the next leader. Reads the oldest key of the election and watches this key until
 * it is deleted. While there is no leader, it watches for the first key.
 *
 * <p>Confined to the executor of its audience, except for the callbacks of the watch.
 */
public final class ElectionObserver {
  /** Receives the reports. */
  public interface Audience {
    Executor executor();

    /** As {@link dev.kelvin.server.call.Exchange#caller}. */
    Caller caller();

    /**
     * Takes reports in order, all of them or none. Called on any thread, and must not block.
     *
     * @return false if the audience can take no more now. It then calls {@link
     *     ElectionObserver#room} as soon as it can.
     */
    boolean offer(List<LeaderResponse> news);

    /**
     * Returns the bytes of reports that the client has not read yet. When they become fewer, the
     * audience must call {@link ElectionObserver#taken}. Called on any thread.
     */
    long held();

    /**
     * Runs an action when the client has read all reports, including those of the current task, or
     * is gone.
     *
     * @param patience how long the client may read nothing until then before the audience ends
     */
    void whenRead(Duration patience, Runnable action);

    /** Called at the end, with the reason. No reports follow. */
    void end(ApiError error);
  }

  private final LockWaiters claims;
  private final RequestHandler requests;
  private final ByteString name;
  private final Audience audience;
  private final Caller caller;
  private WatchStream watches;

  /** Written only on the executor of the audience. */
  private volatile boolean closed;

  /** Whether the audience refused to take the current leader. */
  private boolean leaderRefused;

  ElectionObserver(
      LockWaiters claims, RequestHandler requests, ByteString name, Audience audience) {
    this.claims = claims;
    this.requests = requests;
    this.name = name;
    this.audience = audience;
    caller = requests.access().ofStream(audience.caller());
  }

  public void begin() {
    readLeader();
  }

  /** Reads the current leader. */
  private void readLeader() {
    closeWatch();
    if (!closed) {
      requests.reads().range(LockKeys.first(name), new LeaderRead());
    }
  }

  private void reportLeader(RangeResponse response) {
    if (closed) {
      return;
    }
    long now = response.getHeader().getRevision();
    if (response.getKvsCount() == 0) {
      var all = LockKeys.first(name);
      watch(all.getKey(), all.getRangeEnd(), now + 1, new Waiting());
      return;
    }
    var leader = response.getKvs(0);
    if (audience.offer(List.of(news(now, leader)))) {
      watch(leader.getKey(), ByteString.EMPTY, now + 1, new Following());
    } else {
      leaderRefused = true;
    }
  }

  private LeaderResponse news(long revision, KeyValue kv) {
    return LeaderResponse.newBuilder().setHeader(claims.header(revision)).setKv(kv).build();
  }

  private void watch(ByteString key, ByteString end, long from, WatchSink sink) {
    var opened = claims.open(sink);
    if (opened.isEmpty()) {
      end(ApiError.STOPPED);
      return;
    }
    watches = opened.get();
    var watch =
        new WatchRequest(
            0, key, end, from, false, false, false, false, WatchRequest.MAX_PART_BYTES);
    var refusal = requests.shares().of(caller).watch(watches, watch);
    if (refusal != null) {
      end(refusal);
      return;
    }
    // What the client has not read yet counts for this watch, too.
    watches.taken();
  }

  private void readLeaderSoon() {
    audience.executor().execute(this::readLeader);
  }

  /** Called when the audience can take reports again after it refused some. */
  public void room() {
    if (leaderRefused) {
      leaderRefused = false;
      readLeader();
    } else if (watches != null) {
      watches.room();
    }
  }

  /** Called when the client has read reports. */
  public void taken() {
    if (watches != null) {
      watches.taken();
    }
  }

  private void closeWatch() {
    if (watches != null) {
      watches.close();
      watches = null;
    }
  }

  public void close() {
    closed = true;
    closeWatch();
  }

  private void end(ApiError error) {
    if (!closed) {
      close();
      audience.end(error);
    }
  }

  /**
   * Reads the current leader. The memory for its value is given back when the client has read it.
   */
  private final class LeaderRead extends InnerExchange<RangeResponse> {
    LeaderRead() {
      super(
          audience.executor(),
          caller,
          RangeResponse.class,
          ElectionObserver.this::reportLeader,
          ElectionObserver.this::end);
    }

    @Override
    public boolean gone() {
      return closed;
    }

    @Override
    public void whenLeft(Duration patience, Runnable action) {
      audience.whenRead(patience, action);
    }
  }

  /** Waits for the next leader. */
  private class Waiting extends WatchSignal {
    Waiting() {
      super(ElectionObserver.this::readLeaderSoon);
    }

    @Override
    public final long held() {
      return audience.held();
    }
  }

  /** Reports what one leader proclaims until its key is deleted. */
  private final class Following extends Waiting {
    @Override
    public boolean events(long watch, long revision, List<Event> events, boolean more) {
      if (woken()) {
        return true;
      }
      if (requests.access().refusal(LockKeys.first(name), caller) != null) {
        // The next read of the leader ends the stream with the reason.
        wake();
        return true;
      }
      var news = new ArrayList<LeaderResponse>();
      boolean deleted = false;
      for (var event : events) {
        deleted = event.getType() == Event.EventType.DELETE;
        if (deleted) {
          break;
        }
        news.add(news(revision, event.getKv()));
      }
      if (!news.isEmpty() && !audience.offer(news)) {
        return false;
      }
      if (deleted) {
        wake();
      }
      return true;
    }
  }
}
