package dev.kelvin.client;

/** Thrown when a node refuses a request. The message is the one that the node sent. */
public final class ServerException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The gRPC status codes to which a client reacts. */
  public static final int CANCELLED = 1;

  public static final int UNKNOWN = 2;
  public static final int INVALID_ARGUMENT = 3;
  public static final int DEADLINE_EXCEEDED = 4;
  public static final int NOT_FOUND = 5;
  public static final int PERMISSION_DENIED = 7;
  public static final int RESOURCE_EXHAUSTED = 8;
  public static final int UNIMPLEMENTED = 12;
  public static final int INTERNAL = 13;
  public static final int UNAVAILABLE = 14;
  public static final int DATA_LOSS = 15;

  private final int code;

  public ServerException(int code, String message) {
    super(message);
    this.code = code;
  }

  /** The gRPC status code. */
  public int code() {
    return code;
  }
}
