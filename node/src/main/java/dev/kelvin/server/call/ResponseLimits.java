package dev.kelvin.server.call;

import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.memory.Pools;
import java.time.Duration;

/**
 * The limits for what clients make a node hold.
 *
 * @param patience how long a client may receive nothing of its response before the call is ended
 */
public record ResponseLimits(Pools memory, Duration patience) {
  /** The responses of a connection reserve no memory up to this size together. */
  public static final int FREE_BYTES = 16 << 10;

  /** The limits in production. */
  public static ResponseLimits standard() {
    return new ResponseLimits(MemoryPlan.PROCESS, Duration.ofSeconds(20));
  }
}
