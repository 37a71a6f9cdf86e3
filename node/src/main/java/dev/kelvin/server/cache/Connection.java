package dev.kelvin.server.cache;

import dev.kelvin.login.Caller;
import dev.kelvin.memory.Reservation;
import dev.kelvin.server.Shares;
import dev.kelvin.trace.Trace;
import dev.kelvin.transport.ClientAddresses;
import dev.kelvin.transport.ClientConnection;
import dev.kelvin.transport.CommonName;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.jboss.logging.Logger;

/**
 * The connection of one client. It starts requests in the order in which they arrive, runs several
 * at a time, and sends the answers in the order of the requests. Requests for the same key also
 * take effect in that order ({@link KeyOrder}).
 *
 * <p>The connection reads no further requests while too many are unanswered, or while the client
 * does not read its answers. Its state is confined to its event loop.
 */
final class Connection extends ChannelInboundHandlerAdapter implements ClientConnection.Calls {
  private static final Logger LOG = Logger.getLogger(Connection.class);

  /** Maximum number of unanswered requests. */
  static final int MAX_UNDER_WAY = 1024;

  /**
   * Maximum size of the unanswered requests and of the answers that reads are expected to have, in
   * bytes. A single request may be larger.
   */
  static final int MAX_BYTES_UNDER_WAY = 1 << 20;

  /** A buffer gets no further answers when it has this many bytes. */
  private static final int WRITE_BYTES = 64 << 10;

  /**
   * Time between the last answer and the close of the connection. If the connection were closed at
   * once while the client still sends, a TCP reset could overtake the answer.
   */
  private static final long LINGER_SECONDS = 1;

  private final Function<Connection, RequestDecoder> protocol;
  private final Shares shares;
  private final TcpServerMeter meter;
  private final Reservation budget;
  private final ConnectionTimeouts patience;
  private final ArrayDeque<Operation> underWay = new ArrayDeque<>();
  private final ReadWindow reads = new ReadWindow(underWay);
  private final KeyOrder keys = new KeyOrder();

  /** Makes the next requests. For nobody, the client's certificate counts. */
  private Caller client = Caller.NOBODY;

  /** Whether a request is unanswered for which all later ones wait. */
  private boolean alone;

  private ChannelHandlerContext context;
  private RequestDecoder frames;
  private ByteBuf arrived = Unpooled.EMPTY_BUFFER;

  /**
   * A request that waits for an earlier one with the same key. No later request is decoded until it
   * starts.
   */
  private Operation waiting;

  private int bytesUnderWay;
  private long taken;
  private boolean drainDue;

  /** The client has closed its side of the connection. */
  private boolean heardAll;

  /** No further requests are started. */
  private boolean ending;

  /** The last answer has been written. */
  private boolean ended;

  private boolean closed;

  /**
   * @param nanos time in which a frame must be complete, and in which the client must read some of
   *     its answers
   */
  Connection(
      Function<Connection, RequestDecoder> protocol,
      Shares shares,
      TcpServerMeter meter,
      Reservation budget,
      long nanos) {
    this.protocol = protocol;
    this.shares = shares;
    this.meter = meter;
    this.budget = budget;
    patience = new ConnectionTimeouts(nanos);
  }

  Executor executor() {
    return context.channel().eventLoop();
  }

  Reservation budget() {
    return budget;
  }

  ReadWindow reads() {
    return reads;
  }

  /** Sets the client that makes the next requests. */
  void client(Caller next) {
    client = next;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
    frames = protocol.apply(this);
    patience.watch(
        ctx,
        () -> {
          meter.slow();
          LOG.debugf("%s: closed for its slowness", ctx.channel());
          ctx.close();
        });
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    var bytes = (ByteBuf) message;
    if (ending || closed) {
      bytes.release();
      return;
    }
    if (arrived.readerIndex() > 0) {
      // Frees the space of decoded frames. Otherwise the buffer would grow without limit if a
      // client never pauses between frames.
      arrived.discardSomeReadBytes();
    }
    arrived = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), arrived, bytes);
    advance();
  }

  /** Starts all requests that have arrived and may start, and decides whether to read more. */
  private void advance() {
    if (ended || closed) {
      return;
    }
    boolean free = !ending && free();
    while (free) {
      var next = waiting != null ? waiting : frames.next(arrived);
      waiting = null;
      if (next == null) {
        break;
      }
      begin(next);
      free = !ending && free();
    }
    boolean partial = free && (arrived.isReadable() || frames.within());
    patience.frame(partial ? taken : -1);
    if (!arrived.isReadable()) {
      arrived.release();
      arrived = Unpooled.EMPTY_BUFFER;
    }
    context.channel().config().setAutoRead(free && !heardAll);
    // If more requests may start, the loop ended because no complete request is left.
    if (underWay.isEmpty() && (ending || heardAll && free)) {
      finish();
    }
  }

  private boolean free() {
    boolean room =
        underWay.isEmpty() || underWay.size() < MAX_UNDER_WAY && reads.open(bytesUnderWay);
    return room && context.channel().isWritable() && (waiting == null || !conflicts(waiting));
  }

  private boolean conflicts(Operation operation) {
    return alone || keys.conflicts(operation);
  }

  private void begin(Operation operation) {
    if (conflicts(operation)) {
      waiting = operation;
      return;
    }
    taken++;
    ending = operation.last();
    underWay.add(operation);
    bytesUnderWay += operation.size();
    if (operation.answered()) {
      drainSoon();
      return;
    }
    if (operation.key() != null) {
      keys.started(operation);
      if (!operation.write()) {
        reads.started();
      }
    }
    alone = operation.alone();
    var trace =
        new Trace(meter.protocol(), ClientAddresses.of(context.channel()), operation.name());
    var caller = client == Caller.NOBODY ? Caller.named(CommonName.of(context.channel())) : client;
    ClientConnection.identify(context.channel(), () -> shares.ownerOf(caller));
    operation.begin(caller.from(trace.host()), trace);
  }

  /** Called when the answer of an operation is known. */
  void answered(Operation operation) {
    if (closed) {
      budget.shrink(operation.held());
      operation.trace().end();
      return;
    }
    if (operation.alone()) {
      alone = false;
    }
    if (operation.key() != null) {
      keys.answered(operation);
      if (!operation.write()) {
        reads.answered(operation);
      }
    }
    drainSoon();
  }

  /**
   * Schedules {@link #drain}. The answers of one batch of log entries become known in the same
   * task, so the next task can write them together.
   */
  private void drainSoon() {
    if (!drainDue) {
      drainDue = true;
      context.channel().eventLoop().execute(this::drain);
    }
  }

  private void drain() {
    drainDue = false;
    boolean wrote = false;
    while (!closed && context.channel().isWritable() && writeSome()) {
      wrote = true;
    }
    if (wrote) {
      context.flush();
      patience.written();
    }
    if (context.channel().isWritable()) {
      reads.repeat();
    }
    advance();
  }

  /** Writes the next answers, up to a size limit. Returns false if there are none. */
  private boolean writeSome() {
    if (!settleOldest()) {
      return false;
    }
    var out = context.alloc().ioBuffer();
    long held = 0;
    do {
      var next = underWay.remove();
      int before = out.writerIndex();
      next.encode(out);
      next.trace().sent(out.writerIndex() - before);
      next.trace().end();
      keys.written(next);
      reads.written(next);
      bytesUnderWay -= next.size();
      held += next.held();
      meter.count(next.result());
    } while (out.readableBytes() < WRITE_BYTES && settleOldest());
    // The requests are gone. Their short answers can wait long for the client.
    long unsent = Math.min(held, out.readableBytes());
    budget.shrink(held - unsent);
    while (out.readableBytes() > WRITE_BYTES) {
      // The timeouts see that a client reads when it has taken a whole piece.
      context.write(out.readRetainedSlice(WRITE_BYTES));
    }
    context.write(out).addListener(done -> budget.shrink(unsent));
    return true;
  }

  /** Returns whether the oldest request has its final answer. A stale answer is taken back. */
  private boolean settleOldest() {
    var oldest = underWay.peek();
    if (oldest != null && keys.stale(oldest)) {
      // Together they share a barrier. One at a time, each would make the next of its key stale.
      reads.takeBack(read -> oldest.key().equals(read.key()) || keys.stale(read));
    }
    return oldest != null && oldest.answered();
  }

  /**
   * Ends the connection after the last answer. If the client has not closed its side, the
   * connection stays open for {@link #LINGER_SECONDS}.
   */
  private void finish() {
    ended = true;
    patience.closing();
    endOutput()
        .addListener(
            done -> {
              if (!heardAll
                  && done.isSuccess()
                  && context.channel() instanceof DuplexChannel halves) {
                halves.shutdownOutput();
                context.channel().config().setAutoRead(true);
                context
                    .channel()
                    .eventLoop()
                    .schedule(() -> context.close(), LINGER_SECONDS, TimeUnit.SECONDS);
              } else {
                context.close();
              }
            });
  }

  /**
   * Completes when all answers are sent. With TLS, the client also gets a message that nothing
   * follows. Without it, the end of the connection would look like an attack.
   */
  private ChannelFuture endOutput() {
    var tls = context.pipeline().get(SslHandler.class);
    return tls == null ? context.writeAndFlush(Unpooled.EMPTY_BUFFER) : tls.closeOutbound();
  }

  /**
   * Starts no further requests, and closes the connection when all started ones are answered. May
   * be called on any thread.
   */
  void drainAndClose() {
    context
        .channel()
        .eventLoop()
        .execute(
            () -> {
              if (underWay.isEmpty() && !arrived.isReadable()) {
                context.close();
                return;
              }
              ending = true;
              advance();
            });
  }

  @Override
  public void refuseFurther() {
    meter.refuse();
    ending = true;
  }

  @Override
  public int open() {
    return underWay.size();
  }

  /** With TLS, a client can end its side by a message, and leave the TCP connection open. */
  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent
        || event instanceof SslCloseCompletionEvent end && end.isSuccess()) {
      heardAll = true;
      if (ended) {
        ctx.close();
      } else {
        advance();
      }
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    patience.writable(ctx.channel().isWritable());
    if (ctx.channel().isWritable()) {
      drainSoon();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    closed = true;
    patience.stop();
    frames.close();
    arrived.release();
    arrived = Unpooled.EMPTY_BUFFER;
    if (waiting != null) {
      budget.shrink(waiting.held());
    }
    for (var operation : underWay) {
      if (operation.answered() || operation.postponed()) {
        operation.trace().end();
        budget.shrink(operation.held());
      }
    }
    underWay.clear();
  }

  /**
   * In most cases the client has reset the connection, or violated TLS, so there is nobody to send
   * an error to.
   */
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof IOException || cause.getCause() instanceof SSLException) {
      LOG.debugf("%s: %s", ctx.channel(), cause.getMessage());
    } else {
      LOG.errorf(cause, "%s: closed for a defect", ctx.channel());
    }
    ctx.close();
  }
}
