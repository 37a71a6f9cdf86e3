package dev.kelvin.api.etcd;

import static dev.kelvin.api.etcd.RequestParser.parse;

import dev.kelvin.api.LockRequests;
import dev.kelvin.proto.v3lockpb.LockRequest;
import dev.kelvin.proto.v3lockpb.UnlockRequest;
import java.util.Map;

/** The service {@code v3lockpb.Lock}. */
final class LockService {
  private final LockRequests locks;

  LockService(LockRequests locks) {
    this.locks = locks;
  }

  Map<String, Call.Method> methods() {
    return Map.of(
        "Lock",
        (in, call) -> locks.lock(parse(LockRequest.parser(), in), call),
        "Unlock",
        (in, call) -> locks.unlock(parse(UnlockRequest.parser(), in), call));
  }
}
