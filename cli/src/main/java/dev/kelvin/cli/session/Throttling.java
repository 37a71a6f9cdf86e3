package dev.kelvin.cli.session;

import com.google.protobuf.MessageLite;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Keeps a command of many requests within the rates of its user's tenant. */
@NullMarked
public final class Throttling {
  private static final Pattern TOO_FAST =
      Pattern.compile("kelvin: (tenant \\S+ (?:reads|writes) too fast: .*); try again in (\\d+) s");

  private final Session session;
  private boolean explained;

  Throttling(Session session) {
    this.session = session;
  }

  /** Makes a call, and repeats it for as long as the node asks to wait. */
  public <Q extends MessageLite, A extends MessageLite> A call(Method<Q, A> method, Q request) {
    while (true) {
      try {
        return session.client().call(method, request);
      } catch (ServerException e) {
        if (!waitIfAsked(e)) {
          throw e;
        }
      }
    }
  }

  /** Returns whether the refusal was for a rate, so that the request can be sent again now. */
  public boolean waitIfAsked(ServerException refusal) {
    var words = TOO_FAST.matcher(String.valueOf(refusal.getMessage()));
    if (!words.matches()) {
      return false;
    }
    if (!explained) {
      explained = true;
      session.say(words.group(1) + "; going on more slowly");
    }
    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(Long.parseLong(words.group(2))));
    return true;
  }
}
