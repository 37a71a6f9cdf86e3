package dev.kelvin.peer;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.peer.Stamps;

/** A stream that takes frames for a member. Used only on the transport's event loop. */
interface FrameStream {
  /** Whether a frame would be sent at once instead of being buffered. */
  boolean isReady();

  /** The frame format that both members know. */
  int format();

  void send(ByteString frame, Stamps stamps);
}
