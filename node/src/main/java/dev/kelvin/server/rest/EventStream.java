package dev.kelvin.server.rest;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.server.call.OutboundQueue;
import dev.kelvin.watch.WatchSink;
import dev.kelvin.watch.WatchStream;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Sends the events of one watch to an HTTP client as server-sent events. If the queue is full, the
 * watch falls behind and reads its events from the store when the queue has space again. A client
 * that reads nothing for several heartbeats is disconnected.
 */
final class EventStream extends OutboundQueue<EventStream.Item> implements WatchSink {
  static final String TYPE = "text/event-stream";
  static final String COMPACTED = "the next changes for this watch have been compacted";

  /** Bytes of events of one revision beyond which the revision is written in several parts. */
  static final long PART_BYTES = 1 << 20;

  /**
   * A client is disconnected if this many heartbeats in a row find the write queue full and nothing
   * taken from it.
   */
  private static final int PATIENCE = 4;

  /**
   * Bytes that are written at a time. With each of these pieces, a client that reads a long message
   * slowly shows that it still reads.
   */
  private static final int WRITE_BYTES = 16 << 10;

  /** Bytes after which the event loop serves its other connections. */
  private static final int TURN_BYTES = 64 << 10;

  /** Approximate size of the objects of an event, without its key and value. */
  private static final int EVENT_OVERHEAD_BYTES = 200;

  /** An element of the queue: text, or changes that are encoded only when they are sent. */
  sealed interface Item {
    record Text(String text) implements Item {}

    /**
     * Events of whole revisions, or a part of one revision.
     *
     * @param first false if an earlier element contains events of the same revision
     * @param more true if the next element continues the revision
     */
    record Changes(List<Event> events, int bytes, boolean first, boolean more) implements Item {}
  }

  private final HttpServerResponse response;
  private final EventEncoder encoder;
  private final Runnable disconnect;
  private final Executor executor;
  private final Executor nextTurn;
  private final Supplier<ApiError> refusal;
  private final LongConsumer sentBytes;
  private final long start;

  /**
   * Whether the queue got a part of a revision, but not yet its last part. Nothing else may be
   * written between the parts. Guarded by this object's lock.
   */
  private boolean amid;

  private WatchStream stream;

  /** Bytes that were written since the last pause. Used only on the executor. */
  private long turnBytes;

  /**
   * Heartbeats that could not be written since the client last took something. Used only on the
   * executor.
   */
  private int missedHeartbeats;

  /**
   * Whether the client has taken something since the last call of {@link #endIfStuck}. Used only on
   * the executor.
   */
  private boolean reading;

  /**
   * @param disconnect closes the connection without waiting for unsent data
   * @param executor event loop of the response
   * @param nextTurn runs a task on that event loop after it has served its connections
   * @param refusal returns null as long as the client may read the keys
   * @param start first revision to report; 0 for new changes only
   */
  EventStream(
      HttpServerResponse response,
      EventEncoder encoder,
      Runnable disconnect,
      Executor executor,
      Executor nextTurn,
      Supplier<ApiError> refusal,
      LongConsumer sentBytes,
      long start) {
    super(executor);
    this.response = response;
    this.encoder = encoder;
    this.disconnect = disconnect;
    this.executor = executor;
    this.nextTurn = nextTurn;
    this.refusal = refusal;
    this.sentBytes = sentBytes;
    this.start = start;
  }

  /** Starts the response. Called on the executor. */
  void begin(WatchStream opened) {
    stream = opened;
    head(response);
    // Asks proxies such as nginx to pass events on without buffering them.
    response.putHeader("X-Accel-Buffering", "no");
    response.drainHandler(_ -> flush());
  }

  private static void head(HttpServerResponse response) {
    response.setChunked(true);
    response.putHeader("Content-Type", TYPE);
  }

  /** Responds with a stream that contains only the event {@code end} with the reason. */
  static void refuse(HttpServerResponse response, Problem problem) {
    head(response);
    response.end(end(problem.detail()));
  }

  private static String end(String reason) {
    return EventEncoder.named(
        "end", EntryJson.JSON.createObjectBuilder().add("detail", reason).build());
  }

  /**
   * Writes a comment that shows that the stream is alive. If the watch had no events since the last
   * heartbeat, also writes the revision that it has reached. Ends the stream if the client may no
   * longer read the keys. Called on the executor.
   */
  void heartbeat() {
    boolean full = response.writeQueueFull();
    var lost = refusal.get();
    if (full && ++missedHeartbeats >= PATIENCE) {
      disconnect.run();
    } else if (lost != null) {
      end(lost);
    } else if (!full) {
      stream.progressDue();
      add(": heartbeat\n\n");
    }
  }

  /**
   * Disconnects the client if it has read nothing since the last call while other streams wait for
   * memory. Called on the executor.
   */
  void endIfStuck(boolean starved) {
    if (stuck() && !reading && starved) {
      disconnect.run();
    }
    reading = false;
  }

  /** Ends the stream after the queued messages. May be called on any thread. */
  void end(ApiError error) {
    stream.close();
    addLast(end(error.text()));
  }

  private synchronized void add(String text) {
    if (!amid) {
      add(new Item.Text(text));
    }
  }

  /**
   * Adds a last text and ends the stream. After a part of a revision, the text is left out, because
   * it would become a part of the unfinished event. The client then continues before this revision.
   */
  private synchronized void addLast(String text) {
    add(text);
    end(
        () -> {
          if (open()) {
            response.end();
          }
        });
  }

  private boolean open() {
    return !response.ended() && !response.closed();
  }

  @Override
  protected long size(Item item) {
    return item instanceof Item.Changes(var events, int bytes, _, _)
        ? bytes + (long) events.size() * EVENT_OVERHEAD_BYTES
        : 0;
  }

  @Override
  protected boolean writable() {
    return turnBytes < TURN_BYTES && open() && !response.writeQueueFull();
  }

  @Override
  protected boolean written() {
    return writable();
  }

  @Override
  protected void send(Item item) {
    missedHeartbeats = 0;
    var bytes =
        switch (item) {
          case Item.Text(var words) -> words.getBytes(StandardCharsets.UTF_8);
          case Item.Changes(var events, _, boolean first, boolean more) ->
              encoder.encode(events, first, more);
        };
    for (int at = 0; at < bytes.length; at += WRITE_BYTES) {
      int length = Math.min(WRITE_BYTES, bytes.length - at);
      response
          .write(Buffer.buffer(length).appendBytes(bytes, at, length))
          .onSuccess(
              _ -> {
                missedHeartbeats = 0;
                reading = true;
              });
    }
    sentBytes.accept(bytes.length);
    turnBytes += bytes.length;
    if (turnBytes >= TURN_BYTES) {
      nextTurn.execute(
          () -> {
            turnBytes = 0;
            flush();
          });
    }
  }

  @Override
  protected void room() {
    stream.room();
  }

  @Override
  protected void drained() {
    stream.taken();
  }

  @Override
  public void created(long watch, long revision) {
    // With this ID, a client that loses the connection before the first change misses none.
    long before = start > 0 ? start - 1 : revision;
    var data = EntryJson.JSON.createObjectBuilder().add("revision", revision).build();
    add("id: " + before + "\n" + EventEncoder.named("begin", data));
  }

  @Override
  public void refused(long revision, String reason) {
    throw new IllegalStateException("a watch of ours is refused: " + reason);
  }

  @Override
  public boolean events(long watch, long revision, List<Event> events, boolean more) {
    var lost = refusal.get();
    if (lost != null) {
      executor.execute(() -> end(lost));
      return false;
    }
    int size = events.stream().mapToInt(Event::getSerializedSize).sum();
    synchronized (this) {
      if (!offer(new Item.Changes(events, size, !amid, more))) {
        return false;
      }
      amid = more;
      return true;
    }
  }

  @Override
  public int eventOverheadBytes() {
    return EVENT_OVERHEAD_BYTES;
  }

  @Override
  public void progress(long watch, long revision) {
    add(EventEncoder.id(revision));
  }

  @Override
  public void canceled(long watch, long revision) {
    // The stream never cancels its watch.
  }

  @Override
  public void compacted(long watch, long revision, long compacted) {
    var data =
        EntryJson.JSON
            .createObjectBuilder()
            .add("detail", COMPACTED)
            .add("compactRevision", compacted)
            .add("revision", revision)
            .build();
    addLast(EventEncoder.named("compacted", data));
  }

  @Override
  public void ended() {
    addLast(end(ApiError.STOPPED.text()));
  }
}
