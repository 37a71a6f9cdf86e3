package dev.kelvin.cli.session;

/** The exit codes of {@code kelvin}. Scripts rely on them, and docs/cli.md describes them. */
public final class Exit {
  public static final int OK = 0;

  /** A node refused the request, or a local operation failed. */
  public static final int FAILURE = 1;

  /** The command line or the input is wrong. */
  public static final int USAGE = 2;

  /** The key, lease or member does not exist. */
  public static final int NOT_FOUND = 3;

  /** A transaction's comparison did not hold. */
  public static final int COMPARE_FAILED = 4;

  /** No endpoint answered, or none could serve the request. Nothing was changed. */
  public static final int NO_ENDPOINT = 5;

  /** A write was sent, but no answer came. The write may have been carried out. */
  public static final int UNKNOWN_OUTCOME = 6;

  private Exit() {}
}
