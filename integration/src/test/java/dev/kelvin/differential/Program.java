package dev.kelvin.differential;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;

/** The steps of a program while it is drawn. */
final class Program {
  /** The JSON gateways refuse long requests in other words. */
  private static final int JSON_BYTES = 100_000;

  final List<Step> steps = new ArrayList<>();
  private final Draw draw;

  Program(Draw draw) {
    this.draw = draw;
  }

  void add(Step step) {
    steps.add(step);
  }

  /** Adds a request, over gRPC or over the JSON gateway. */
  void call(Rpc rpc, Message.Builder request) {
    var message = request.build();
    boolean json = draw.one(4) && message.getSerializedSize() < JSON_BYTES;
    add(new Step.Call(rpc, message, json ? draw.of(rpc.paths) : ""));
  }
}
