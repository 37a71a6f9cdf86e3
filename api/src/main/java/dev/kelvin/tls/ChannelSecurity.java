package dev.kelvin.tls;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Converts the TLS of a client for grpc-java, and the failures of grpc-java for people. */
public final class ChannelSecurity {
  private ChannelSecurity() {}

  /**
   * @param tls empty for connections without TLS
   */
  public static ChannelCredentials of(Optional<ClientTls> tls) {
    if (tls.isEmpty()) {
      return InsecureChannelCredentials.create();
    }
    var credentials = TlsChannelCredentials.newBuilder().trustManager(tls.get().servers());
    if (tls.get().keys().length > 0) {
      credentials.keyManager(tls.get().keys());
    }
    return credentials.build();
  }

  /** Explains why a call failed. */
  public static String reason(Status failure) {
    for (var cause = failure.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof SSLException) {
        return "no connection with TLS: " + TlsFailure.reason(cause);
      }
    }
    // grpc-java would only say "io exception", or list its handlers.
    if (failure.getCause() instanceof SocketException cause) {
      return "no connection: " + cause.getMessage();
    }
    if (failure.getCause() instanceof ClosedChannelException) {
      return "no connection: it was closed";
    }
    var said = failure.getDescription();
    return said == null ? failure.getCode().toString() : said;
  }
}
