package dev.kelvin.api;

import java.time.Duration;

/**
 * The limits for responses that clients have not received yet.
 *
 * @param bytes memory for short responses of all clients together. Long responses have as much
 *     again, and so have the parts of streamed ranges.
 * @param patience how long a client may receive nothing of its response before the call is ended
 */
public record ResponseLimits(long bytes, Duration patience) {
  private static final int SHARE_OF_HEAP = 8;

  /** The limits in production. */
  public static ResponseLimits standard() {
    return new ResponseLimits(
        Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP, Duration.ofSeconds(20));
  }
}
