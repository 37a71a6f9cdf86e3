package dev.kelvin.differential;

import com.google.protobuf.Message;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.WatchRequest;

/** One step of a program. Numbers in its messages may be {@link Symbols}. */
sealed interface Step {
  /**
   * One request, one answer.
   *
   * @param path on the JSON gateway; empty for gRPC
   */
  record Call(Rpc rpc, Message request, String path) implements Step {
    Call(Rpc rpc, Message request) {
      this(rpc, request, "");
    }
  }

  /** All that follows is asked with the last token of a user. An empty name stands for nobody. */
  record As(String user) implements Step {}

  /** A range in parts, which are put together. */
  record Parts(RangeRequest request) implements Step {}

  /** Waits until a lease has ended by time on both servers. */
  record AwaitEnd(long lease) implements Step {}

  /** A request on a stream of watches, which is opened when first named. */
  record Watch(int stream, WatchRequest request) implements Step {}

  /** All watches are compared for the last time, and their streams end. */
  record End() implements Step {}
}
