package dev.kelvin.bench.operation;

import com.google.common.io.Closer;
import dev.kelvin.bench.load.Work;
import java.io.IOException;

/** A fixed amount of work, which can be done again and again. */
public interface Operation {
  /**
   * Does what is not timed, and returns what is.
   *
   * @param afterwards is closed when the time has been taken
   */
  Work prepare(Closer afterwards) throws IOException, InterruptedException;

  /** The same operation, with a step before each turn that is not timed. */
  default Operation after(Work step) {
    return afterwards -> {
      step.run();
      return prepare(afterwards);
    };
  }
}
