package dev.kelvin.operator.tenant;

/** Why a KvTenant is not ready. The message is for the people of its namespace. */
final class Obstacle extends Exception {
  private static final long serialVersionUID = 1;

  /** The names are the reasons of the condition Ready. */
  enum Reason {
    ClusterNotFound,
    ClusterUnavailable,
    ClusterUnreachable,
    ClusterPaused,
    AuthDisabled,
    NamespaceNotAllowed,
    PrefixNotAllowed,
    PrefixTaken,
    NameTaken,
    TooManyTenants,
    SecretTaken,
    CertificatePending,
    Refused
  }

  private final Reason reason;

  Obstacle(Reason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  Reason reason() {
    return reason;
  }
}
