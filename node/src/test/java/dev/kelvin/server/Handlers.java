package dev.kelvin.server;

import com.google.protobuf.ByteString;
import dev.kelvin.login.Authenticator;
import dev.kelvin.login.LoginSettings;
import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.server.check.Limits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;

/** Makes request handlers. */
public final class Handlers {
  /** Of all handlers. Its hashes cost little. */
  public static final Authenticator AUTHENTICATOR = authenticator();

  private Handlers() {}

  private static Authenticator authenticator() {
    try {
      return new Authenticator(
          new LoginSettings(null, Duration.ofMinutes(5), 4),
          () -> ByteString.EMPTY,
          System::currentTimeMillis);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static RequestHandler of(Node node, Limits limits, ReadPool pool) {
    return of(
        node,
        limits,
        pool,
        new ResponseLimits(MemoryPlan.ofHeap(256 << 20), Duration.ofSeconds(20)));
  }

  public static RequestHandler of(
      Node node, Limits limits, ReadPool pool, ResponseLimits responses) {
    return new RequestHandler(node, limits, pool, responses, AUTHENTICATOR);
  }
}
