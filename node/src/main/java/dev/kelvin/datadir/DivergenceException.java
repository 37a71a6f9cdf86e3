package dev.kelvin.datadir;

import org.jspecify.annotations.NullMarked;

/** Thrown when a member's keys differ from those of a majority, although its files are intact. */
@NullMarked
public final class DivergenceException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public DivergenceException(String finding) {
    super(finding + "; " + DataCheck.REMEDY);
  }
}
