package dev.kelvin.server.etcd.wire;

import dev.kelvin.error.ApiError;
import io.grpc.Status;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** Converts the API's errors to gRPC statuses. */
public final class Statuses {
  private Statuses() {}

  public static Status of(ApiError error) {
    return Status.fromCodeValue(error.code()).withDescription(error.text());
  }

  /** Returns the text of an error as programs in Go write it, which etcd's clients understand. */
  public static String text(ApiError error) {
    var code =
        Arrays.stream(Status.fromCodeValue(error.code()).getCode().name().split("_"))
            .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
            .collect(Collectors.joining());
    return "rpc error: code = %s desc = %s".formatted(code, error.text());
  }
}
