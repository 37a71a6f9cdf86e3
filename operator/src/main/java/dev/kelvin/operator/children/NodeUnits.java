package dev.kelvin.operator.children;

import io.fabric8.kubernetes.api.model.Quantity;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Translates the units that the rest of a spec has into those that nodes of every version read. */
@NullMarked
final class NodeUnits {
  private static final Pattern QUANTITY = Pattern.compile("[0-9.]+([KMGT]i|[kMGT])");
  private static final Pattern DAYS = Pattern.compile("([0-9]{1,3})d");

  private NodeUnits() {}

  /** Returns a value without such a unit as it is. */
  static String translate(String value) {
    return QUANTITY.matcher(value).matches()
        ? new Quantity(value).getNumericalAmount().toBigInteger().toString()
        : DAYS.matcher(value).replaceAll(days -> 24 * Integer.parseInt(days.group(1)) + "h");
  }
}
