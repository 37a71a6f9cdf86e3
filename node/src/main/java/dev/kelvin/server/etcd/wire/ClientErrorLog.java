package dev.kelvin.server.etcd.wire;

import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Logs protocol errors of clients, in one line each and at most {@value #LINES_A_MINUTE} lines a
 * minute. The next line says how many were left out.
 */
public final class ClientErrorLog {
  static final int LINES_A_MINUTE = 10;
  private static final int MAX_CHARS = 200;
  private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

  private final LongSupplier nanos;
  private final Consumer<String> log;
  private long begin;
  private int lines = LINES_A_MINUTE;
  private long leftOut;

  /**
   * @param nanos a monotonic clock
   * @param log takes a line
   */
  public ClientErrorLog(LongSupplier nanos, Consumer<String> log) {
    this.nanos = nanos;
    this.log = log;
    begin = nanos.getAsLong() - MINUTE;
  }

  /** Any thread. */
  public synchronized void tell(SocketAddress client, String mistake) {
    long now = nanos.getAsLong();
    if (now - begin >= MINUTE) {
      begin = now;
      lines = 0;
    }
    if (lines == LINES_A_MINUTE) {
      leftOut++;
      return;
    }
    lines++;
    // The client wrote part of this text.
    var text = mistake.substring(0, Math.min(mistake.length(), MAX_CHARS));
    var line = "client " + client + ": " + text.replaceAll("\\p{Cntrl}", "?");
    log.accept(leftOut == 0 ? line : line + " (and " + leftOut + " such lines left out before)");
    leftOut = 0;
  }
}
