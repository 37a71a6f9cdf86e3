package dev.kelvin.client;

import dev.kelvin.tls.TlsFailure;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Thrown when a connection brings no answer. The message continues a sentence that begins with the
 * name of the endpoint, for example "refused the connection".
 */
final class NoAnswerException extends IOException {
  private static final long serialVersionUID = 1;

  private final boolean notCarriedOut;

  /**
   * @param notCarriedOut whether the request was certainly not carried out, and never will be
   */
  NoAnswerException(String happened, boolean notCarriedOut, Throwable cause) {
    super(happened, cause);
    this.notCarriedOut = notCarriedOut;
  }

  /**
   * Describes an exception of the connection for the user.
   *
   * @param limitNanos the time limit that the message names after a timeout
   */
  static NoAnswerException of(IOException e, long limitNanos, boolean notCarriedOut) {
    var happened =
        switch (e) {
          case SocketTimeoutException _ ->
              "timed out after " + Math.ceilDiv(limitNanos, TimeUnit.SECONDS.toNanos(1)) + " s";
          case UnknownHostException _ -> "is not known by that name";
          case NoRouteToHostException _ -> "cannot be reached";
          case ConnectException c
              when c.getMessage() != null && c.getMessage().contains("refused") ->
              "refused the connection";
          case EOFException _ -> "closed the connection";
          case ForeignAnswerException _ -> e.getMessage();
          case SSLException _ -> "cannot be used with TLS: " + TlsFailure.reason(e);
          case InterruptedIOException _ -> "was not waited for";
          default -> "broke the connection (" + e.getMessage() + ")";
        };
    return new NoAnswerException(happened, notCarriedOut, e);
  }

  boolean notCarriedOut() {
    return notCarriedOut;
  }

  boolean isTimeout() {
    return getCause() instanceof SocketTimeoutException;
  }
}
