package dev.kelvin.cli.argument;

import dev.kelvin.commandline.UsageException;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads sizes as people and Kubernetes write them. */
@NullMarked
public final class Sizes {
  private static final Pattern SIZE = Pattern.compile("(\\d+(?:\\.\\d+)?)\\s*(?:([kKMGT])(i?))?B?");

  private Sizes() {}

  /**
   * Returns the bytes of a size such as {@code 8GiB}, {@code 8Gi} or {@code 500MB}.
   *
   * @param option names the size in an error
   */
  public static long bytes(String option, String text) {
    var size = SIZE.matcher(text.strip());
    if (size.matches()) {
      var unit =
          size.group(2) == null
              ? BigDecimal.ONE
              : BigDecimal.valueOf(size.group(3).isEmpty() ? 1000 : 1024)
                  .pow("KMGT".indexOf(size.group(2).toUpperCase(Locale.ROOT)) + 1);
      var exact = new BigDecimal(size.group(1)).multiply(unit);
      var bytes = exact.toBigInteger();
      // A fraction of a byte must not become 0, which stands for no limit.
      if (bytes.bitLength() < Long.SIZE && bytes.signum() == exact.signum()) {
        return bytes.longValue();
      }
    }
    throw new UsageException(option + ": must be a size like 512MiB or 8GiB, got \"" + text + "\"");
  }
}
