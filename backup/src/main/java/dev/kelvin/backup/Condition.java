package dev.kelvin.backup;

import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.error.ApiError;
import dev.kelvin.error.FileErrors;
import org.jspecify.annotations.NullMarked;

/** A state or a failure, with one line for the user. */
@NullMarked
public record Condition(Reason reason, String message) {
  /** A full target has a reason of its own. */
  private static final String SPACE =
      "; --work-dir needs up to three times the size of the data, and --output that size once";

  public static Condition of(Exception failure) {
    var message = FileErrors.reason(failure);
    return switch (failure) {
      case BackupException e -> new Condition(e.reason(), message);
      case UsageException _ -> new Condition(Reason.INVALID_OPTION, message);
      case NoEndpointException _ -> new Condition(Reason.CLUSTER_UNREACHABLE, message);
      case ServerException e
          when e.code() == ServerException.PERMISSION_DENIED || ApiError.needsLogin(message, "") ->
          new Condition(
              Reason.CLUSTER_REFUSED,
              "this needs a user with the role root; the cluster says: " + message);
      case ServerException _ ->
          new Condition(Reason.CLUSTER_REFUSED, "the cluster says: " + message);
      default ->
          new Condition(
              Reason.FAILED, FullDisk.reason(failure).map(full -> full + SPACE).orElse(message));
    };
  }
}
