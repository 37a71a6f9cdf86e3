package dev.kelvin.client;

import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A streaming call. It is not thread-safe. While {@link #next()} waits, it sends pings to a silent
 * server, so it detects a dead one within ten seconds.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the answers
 */
public final class Exchange<Q extends MessageLite, A extends MessageLite> implements AutoCloseable {
  /**
   * The silence after which the server receives a ping. etcd accepts one ping every five seconds.
   */
  private static final long SILENT = TimeUnit.SECONDS.toNanos(6);

  private static final long DEAD = TimeUnit.SECONDS.toNanos(4);

  private final Method<Q, A> method;
  private final Connection connection;
  private final Endpoint endpoint;

  /** Why the call has no token, although the client has credentials. */
  private final Optional<NoEndpointException> failedLogin;

  Exchange(
      Method<Q, A> method,
      Connection connection,
      Endpoint endpoint,
      Optional<NoEndpointException> failedLogin) {
    this.method = method;
    this.connection = connection;
    this.endpoint = endpoint;
    this.failedLogin = failedLogin;
  }

  public Endpoint endpoint() {
    return endpoint;
  }

  /**
   * Waits for the next answer, without a time limit as long as the server answers pings.
   *
   * @return null if the server has ended the call successfully
   * @throws IOException if the connection is lost; the message continues a sentence that begins
   *     with the name of the endpoint
   * @throws ServerException if the server has ended the call with an error
   * @throws NoEndpointException if the call needs a token, and no endpoint answered the login
   */
  public A next() throws IOException {
    try {
      var message = connection.nextWhileAlive(SILENT, DEAD);
      return message == null ? null : Client.parsed(method, message);
    } catch (ServerException e) {
      throw failedLogin.isPresent() && ApiError.needsLogin(e.getMessage(), "")
          ? failedLogin.get()
          : e;
    }
  }

  /**
   * Sends another request.
   *
   * @throws IOException if the connection is lost, or the server does not accept the request within
   *     {@code limit}
   */
  public void send(Q request, Duration limit) throws IOException {
    connection.send(request.toByteArray(), false, System.nanoTime() + limit.toNanos());
  }

  @Override
  public void close() {
    connection.close();
  }
}
