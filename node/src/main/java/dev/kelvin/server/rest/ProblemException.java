package dev.kelvin.server.rest;

/** Thrown if a request cannot be carried out as it is. The response is its {@link Problem}. */
final class ProblemException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Problem problem;

  ProblemException(Problem problem) {
    // Without a stack trace, because this is not a defect of the node.
    super(problem.detail(), null, false, false);
    this.problem = problem;
  }

  Problem problem() {
    return problem;
  }
}
