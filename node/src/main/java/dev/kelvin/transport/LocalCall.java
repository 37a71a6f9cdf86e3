package dev.kelvin.transport;

import com.google.common.net.HostAndPort;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC call to this node, from another of its servers. It passes responses on as they arrive, and
 * only as many bytes as the caller allows. So what an HTTP client does not read stays with the
 * service, under the limits of the client port. Confined to one event loop.
 */
@NullMarked
public interface LocalCall {
  /** Bytes that a call can receive before it allows more. */
  int WINDOW_BYTES = 2 << 10;

  interface Listener {
    /** The server has taken the request. */
    void sent();

    /** Gets the next bytes of the responses with their prefixes, which it must copy. */
    void received(ByteBuf bytes);

    /** Called once, unless the call is canceled. */
    void closed(Status status);
  }

  /**
   * What a gRPC client would tell with its connection and its metadata.
   *
   * @param token null for none
   */
  record Client(HostAndPort address, @Nullable String token, boolean requiresLeader) {}

  /** Passes the short request of a unary method to its handler, without HTTP/2. */
  interface Direct {
    /**
     * Begins a call in a later task of the event loop.
     *
     * @param method a full name, such as {@code etcdserverpb.KV/Put}
     */
    LocalCall begin(String method, byte[] request, Client client, Executor loop, Listener listener);
  }

  /** Lets up to so many further bytes arrive. */
  void allow(long bytes);

  void cancel();
}
