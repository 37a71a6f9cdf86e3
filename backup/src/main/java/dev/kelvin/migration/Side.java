package dev.kelvin.migration;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Client;
import dev.kelvin.client.Method;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import java.io.IOException;
import java.util.Set;

/** One of the two clusters. Its errors say which one it is, and whether they may pass. */
record Side(String name, Session session) {
  /** As key and as end of a range. */
  static final ByteString ALL_KEYS = ByteString.copyFrom(new byte[1]);

  private static final Set<String> PASSING =
      Set.of(
          ApiError.REPLAY_CONFLICT.text(),
          ApiError.COMPACTED.text(),
          ApiError.TOO_MANY_REQUESTS.text(),
          ApiError.LEARNER.text());

  interface Work<T> {
    T on(Client client) throws IOException;
  }

  <Q extends MessageLite, A extends MessageLite> A call(Method<Q, A> method, Q request) {
    return ask(client -> client.call(method, request));
  }

  /**
   * Throws a {@link TransientException}, or a {@link FailedException} if another try is of no use.
   */
  <T> T ask(Work<T> work) {
    var client = session.client();
    try {
      return work.on(client);
    } catch (NoEndpointException e) {
      throw new TransientException(name + ": " + e.getMessage());
    } catch (IOException e) {
      throw lost(String.valueOf(e.getMessage()));
    } catch (ServerException e) {
      var text = String.valueOf(e.getMessage());
      if (e.code() == ServerException.UNAVAILABLE
          || e.code() == ServerException.CANCELLED
          || PASSING.contains(text)) {
        throw lost("says: " + text);
      }
      throw new FailedException(
          Exit.FAILURE,
          "%s at %s says: %s%s".formatted(name, client.endpoint(), text, remedy(e.code(), text)));
    }
  }

  /** Moves on to the next endpoint, and returns the failure of this one. */
  TransientException lost(String what) {
    var failure =
        new TransientException("%s at %s %s".formatted(name, session.client().endpoint(), what));
    session.client().moveOn();
    return failure;
  }

  private static String remedy(int code, String text) {
    if (code == ServerException.UNIMPLEMENTED) {
      return "; --endpoints must name a Kelvin of this release, and --from an etcd";
    }
    if (text.equals(ApiError.TOO_LARGE.text()) || text.contains("exceeds maximum size")) {
      return "; give Kelvin a larger --max-request-bytes than etcd has";
    }
    return text.contains("user name is empty") || text.contains("permission denied")
        ? "; a migration needs the role root: --from-user for etcd, --user for Kelvin"
        : "";
  }
}
