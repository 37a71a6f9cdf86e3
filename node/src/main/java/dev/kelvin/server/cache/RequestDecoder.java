package dev.kelvin.server.cache;

import io.netty.buffer.ByteBuf;

/** Decodes the requests of one connection. Called on the event loop of the connection. */
interface RequestDecoder {
  /**
   * Decodes the next request.
   *
   * @param in the bytes that have arrived. The decoder reads a complete request to its end, and
   *     everything that has arrived of a request that it skips. It leaves other incomplete requests
   *     in the buffer.
   * @return null if there is no complete request
   */
  Operation next(ByteBuf in);

  /** Whether the decoder is skipping a request that has not ended yet. */
  boolean within();

  /** Gives back the memory that the decoder holds. Called when the connection is closed. */
  void close();
}
