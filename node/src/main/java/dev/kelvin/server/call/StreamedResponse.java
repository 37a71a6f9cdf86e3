package dev.kelvin.server.call;

import com.google.protobuf.Message;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.rocks.StoreException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * A response that is read while it is sent. The receiver asks for one piece after the other, on its
 * executor, and closes the response at the end.
 */
public final class StreamedResponse implements AutoCloseable {
  /** Some clients read the length of a gRPC message as a signed number. 1 KiB is for the header. */
  public static final int MAX_BYTES = Integer.MAX_VALUE - (1 << 10);

  /** The next piece may be read while at most so many bytes are not sent yet. */
  public static final int PIECE = 256 << 10;

  /**
   * A piece ends with the key that reaches this size. It is less than {@link #PIECE}, or no piece
   * would be read while the one before it is sent.
   */
  private static final int WANTED_BYTES = PIECE * 3 / 4;

  private static final Logger LOG = Logger.getLogger(StreamedResponse.class);

  private final RangeCursor cursor;
  private final ReadPool pool;
  private final Executor executor;
  private final Duration patience;
  private final Runnable release;
  private final Message frame;
  private final RangeCursor.Progress measured;
  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * @param release frees the memory of the response
   */
  public StreamedResponse(
      RangeCursor cursor,
      RangeCursor.Progress measured,
      ReadPool pool,
      Executor executor,
      Duration patience,
      Runnable release) {
    this.cursor = cursor;
    this.pool = pool;
    this.executor = executor;
    this.patience = patience;
    this.release = release;
    this.measured = measured;
    frame = (Message) ((Outcome.Done) cursor.outcome()).response();
  }

  /** One piece is being sent while the next is read, which can end with the largest value. */
  public static long piecesBytes(int largestBytes) {
    return 2L * PIECE + largestBytes;
  }

  /** The most memory that the response takes at a time. */
  public long heldBytes() {
    return 2L * frame.getSerializedSize()
        + measured.heldBytes()
        + Math.min(2 * measured.bytes(), piecesBytes(measured.largestBytes()));
  }

  /**
   * Returns the response without the keys of its pieces. Unless it is that to a range, it has a
   * {@link dev.kelvin.store.model.Gap} in each of their places.
   */
  public Message frame() {
    return frame;
  }

  /** How long a client may receive nothing before the call is ended. */
  public Duration patience() {
    return patience;
  }

  /** Length of all pieces together. */
  public long bytes() {
    return measured.bytes();
  }

  /**
   * Reads the next piece. Must not be called again before that is done.
   *
   * @param then called on the executor, with a response that has nothing but the next keys, or null
   *     after the last piece
   * @param failed called on the executor instead if the piece cannot be read, for example because
   *     the store was closed
   */
  public void next(Consumer<RangeResponse> then, Runnable failed) {
    boolean taken =
        pool.resume(
            Effort.LONG,
            () -> {
              try {
                var piece = cursor.next(WANTED_BYTES);
                executor.execute(() -> then.accept(piece));
              } catch (RangeCursor.GoneException | StoreException e) {
                // If the store has failed, the node ends and logs the reason.
                executor.execute(failed);
              } catch (RuntimeException e) {
                LOG.error("A long answer failed", e);
                executor.execute(failed);
              }
            });
    if (!taken) {
      executor.execute(failed);
    }
  }

  /**
   * Does not wait for a piece that is being read, unless the pool is closed. Any thread. Further
   * calls have no effect.
   */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true) && !pool.resume(Effort.LONG, this::end)) {
      end();
    }
  }

  private void end() {
    cursor.close();
    release.run();
  }
}
