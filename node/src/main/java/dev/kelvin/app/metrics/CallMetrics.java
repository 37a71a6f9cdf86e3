package dev.kelvin.app.metrics;

import static dev.kelvin.app.metrics.Exposition.Type.COUNTER;
import static dev.kelvin.app.metrics.Exposition.Type.HISTOGRAM;

import dev.kelvin.proto.v1.KeyValueGrpc;
import dev.kelvin.server.etcd.wire.CallMeters;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import java.util.List;
import java.util.Set;

/**
 * Writes the metrics of the client port's gRPC calls, under the names that etcd and its Go library
 * for gRPC metrics use.
 */
final class CallMetrics {
  private static final double ETCD_FIRST_BOUND_SECONDS = .005;

  /**
   * Calls that wait for other clients or for an election, hash a password, or go through all keys.
   * etcd's alert for slow requests would fire on them. Kelvin's services for tools are like these.
   */
  private static final Set<String> LONG_CALLS =
      Set.of(
          "Lock",
          "Campaign",
          "MoveLeader",
          "MemberRemove",
          "Authenticate",
          "UserAdd",
          "UserChangePassword",
          "Compact",
          "Hash",
          "HashKV");

  private CallMetrics() {}

  static void write(Exposition page, CallMeters calls) {
    page.counter(
        "etcd_network_client_grpc_received_bytes_total",
        "Bytes of messages from clients.",
        calls.receivedBytes());
    page.counter(
        "etcd_network_client_grpc_sent_bytes_total",
        "Bytes of messages to clients.",
        calls.sentBytes());
    var methods = calls.methods();
    page.family(COUNTER, "grpc_server_started_total", "Calls begun.");
    methods.forEach(m -> page.value(m.started(), labels(m)));
    page.family(COUNTER, "grpc_server_msg_received_total", "Messages from clients.");
    methods.forEach(m -> page.value(m.received(), labels(m)));
    page.family(COUNTER, "grpc_server_msg_sent_total", "Messages to clients.");
    methods.forEach(m -> page.value(m.sent(), labels(m)));
    page.family(COUNTER, "grpc_server_handled_total", "Calls ended, well or not.");
    for (var method : methods) {
      for (var code : Status.Code.values()) {
        page.value(
            method.handled(code),
            "grpc_code",
            name(code),
            "grpc_method",
            method.name(),
            "grpc_service",
            method.service(),
            "grpc_type",
            name(method.type()));
      }
    }
    page.family(HISTOGRAM, "grpc_server_handling_seconds", "Time from a unary call to its end.");
    durations(page, methods, false);
    page.family(
        HISTOGRAM,
        "kelvin_grpc_long_call_seconds",
        "The same for calls that take long on a healthy node.");
    durations(page, methods, true);
  }

  private static void durations(
      Exposition page, List<CallMeters.Method> methods, boolean longOnes) {
    for (var method : methods) {
      if (method.type() == MethodType.UNARY && isLong(method) == longOnes) {
        page.value(method.seconds().snapshot().from(ETCD_FIRST_BOUND_SECONDS), labels(method));
      }
    }
  }

  private static boolean isLong(CallMeters.Method method) {
    return LONG_CALLS.contains(method.name())
        || (method.service().startsWith("kelvin.")
            && !method.service().equals(KeyValueGrpc.SERVICE_NAME));
  }

  private static String[] labels(CallMeters.Method method) {
    return new String[] {
      "grpc_method",
      method.name(),
      "grpc_service",
      method.service(),
      "grpc_type",
      name(method.type())
    };
  }

  private static String name(MethodType type) {
    return switch (type) {
      case UNARY -> "unary";
      case CLIENT_STREAMING -> "client_stream";
      case SERVER_STREAMING -> "server_stream";
      case BIDI_STREAMING, UNKNOWN -> "bidi_stream";
    };
  }

  /** Returns the code's name as grpc-go spells it. */
  private static String name(Status.Code code) {
    return switch (code) {
      case OK -> "OK";
      case CANCELLED -> "Canceled";
      case UNKNOWN -> "Unknown";
      case INVALID_ARGUMENT -> "InvalidArgument";
      case DEADLINE_EXCEEDED -> "DeadlineExceeded";
      case NOT_FOUND -> "NotFound";
      case ALREADY_EXISTS -> "AlreadyExists";
      case PERMISSION_DENIED -> "PermissionDenied";
      case RESOURCE_EXHAUSTED -> "ResourceExhausted";
      case FAILED_PRECONDITION -> "FailedPrecondition";
      case ABORTED -> "Aborted";
      case OUT_OF_RANGE -> "OutOfRange";
      case UNIMPLEMENTED -> "Unimplemented";
      case INTERNAL -> "Internal";
      case UNAVAILABLE -> "Unavailable";
      case DATA_LOSS -> "DataLoss";
      case UNAUTHENTICATED -> "Unauthenticated";
    };
  }
}
