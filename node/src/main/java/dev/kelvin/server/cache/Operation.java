package dev.kelvin.server.cache;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.memory.Reservation;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.trace.Trace;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.Executor;

/** One request of a connection, with its answer. Confined to the event loop of the connection. */
abstract class Operation implements Exchange {
  /** Approximate memory for the objects of a request, in addition to its bytes. */
  static final int OVERHEAD = 320;

  private final Connection connection;
  private final ByteString key;
  private final boolean write;
  private final int size;
  private int held;
  private Caller caller;
  private Trace trace = Trace.NONE;
  private int valueBytes;
  private long revision;
  private boolean overlapping;
  private boolean postponed;
  private boolean answered;

  /**
   * @param key key that the request reads or writes; null for none
   * @param write whether the request changes the key
   * @param size bytes of the request
   * @param held bytes of the {@link Reservation} that are taken for the request
   */
  Operation(Connection connection, ByteString key, boolean write, int size, int held) {
    this.connection = connection;
    this.key = key;
    this.write = write;
    this.size = size;
    this.held = held;
  }

  final ByteString key() {
    return key;
  }

  final boolean write() {
    return write;
  }

  final int size() {
    return size;
  }

  /** Bytes of the {@link Reservation} to give back when the answer has been sent. */
  final int held() {
    return held;
  }

  /** The part of {@link #held} that is for the value in the answer of a read. */
  final int valueBytes() {
    return valueBytes;
  }

  /** The revision of the store at which a read has found its result; 0 without a result. */
  final long revision() {
    return revision;
  }

  /** Whether this read started while an earlier one had its key; see {@link KeyOrder}. */
  final boolean overlapping() {
    return overlapping;
  }

  final void overlap() {
    overlapping = true;
  }

  /**
   * Takes memory for the result of a read. Without it, the read is postponed or refused.
   *
   * @param expansion bytes in the answer for each byte of the value
   * @return whether the caller is to answer with the result
   */
  final boolean hold(RangeResponse found, int expansion) {
    int bytes = found.getKvsCount() == 0 ? 0 : expansion * found.getKvs(0).getValue().size();
    postponed = connection.reads().postpone(this, bytes);
    if (postponed) {
      return false;
    }
    if (!connection.budget().admit(bytes)) {
      refuse(ApiError.TOO_MANY_REQUESTS);
      return false;
    }
    revision = found.getHeader().getRevision();
    valueBytes = bytes;
    held += bytes;
    return true;
  }

  /** Drops the result of an answered read, which is postponed then. */
  void takeBack() {
    connection.budget().shrink(valueBytes);
    held -= valueBytes;
    valueBytes = 0;
    revision = 0;
    answered = false;
    postponed = true;
  }

  /** Whether this is a read that waits for room in the {@link ReadWindow}. */
  final boolean postponed() {
    return postponed;
  }

  /** Starts a postponed read again. */
  final void repeat() {
    postponed = false;
    begin();
  }

  final boolean answered() {
    return answered;
  }

  /** Tells the connection that the answer is known. Further calls have no effect. */
  final void answer() {
    if (!answered) {
      answered = true;
      connection.answered(this);
    }
  }

  /** Whether later requests have to wait for the answer. */
  boolean alone() {
    return false;
  }

  /** The name of the request in the request log. */
  String name() {
    return write ? "put" : "get";
  }

  /** Starts the request for a client. */
  final void begin(Caller client, Trace begun) {
    trace = begun;
    trace.received(1, size);
    caller = client;
    begin();
  }

  /** Starts the request. The answer may be known before this method returns. */
  abstract void begin();

  /** Writes the answer. Called after the answer is known. */
  abstract void encode(ByteBuf out);

  abstract TcpServerMeter.Result result();

  /** Whether the connection ends after this request, because the next one cannot be found. */
  boolean last() {
    return false;
  }

  @Override
  public final Caller caller() {
    return caller;
  }

  @Override
  public final Trace trace() {
    return trace;
  }

  @Override
  public final Executor executor() {
    return connection.executor();
  }

  /** False, so requests wait for a leader as long as etcd's puts do. */
  @Override
  public final boolean requiresLeader() {
    return false;
  }
}
