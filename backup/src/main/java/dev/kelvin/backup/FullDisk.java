package dev.kelvin.backup;

import dev.kelvin.store.model.NoSpaceException;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Recognizes failures for lack of disk space, for which Java has no class. */
@NullMarked
public final class FullDisk {
  private static final Pattern NO_SPACE =
      Pattern.compile("No space left on device|Disk quota exceeded");

  private FullDisk() {}

  /** Returns the words of the operating system, or empty for any other failure. */
  public static Optional<String> reason(Exception failure) {
    return failure instanceof NoSpaceException
        ? Optional.of("No space left on device")
        : NO_SPACE
            .matcher(String.valueOf(failure.getMessage()))
            .results()
            .map(MatchResult::group)
            .findFirst();
  }
}
