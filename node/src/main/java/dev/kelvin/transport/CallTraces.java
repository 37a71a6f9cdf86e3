package dev.kelvin.transport;

import dev.kelvin.error.ApiError;
import dev.kelvin.trace.Trace;
import io.grpc.Status;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Ends the traces of calls that grpc-java handles. */
@NullMarked
public final class CallTraces {
  private CallTraces() {}

  public static void end(Trace trace, Status.Code code, @Nullable String description) {
    if (code == Status.Code.OK) {
      trace.done();
    } else if (code != Status.Code.CANCELLED) {
      trace.refused(
          new ApiError(code.value(), Objects.requireNonNullElse(description, code.name())));
    }
    trace.end();
  }
}
