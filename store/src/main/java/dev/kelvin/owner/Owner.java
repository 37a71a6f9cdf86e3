package dev.kelvin.owner;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Whom the work of a request is charged to: its tenant, else its user, else its address. */
@NullMarked
public record Owner(Kind kind, String name) {
  /** For what a member does on its own behalf. */
  public static final Owner MEMBER = new Owner(Kind.ADDRESS, "");

  /** What the name of an owner is. */
  public enum Kind {
    TENANT,
    USER,
    ADDRESS;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns the name of the tenant, or an empty text. */
  public String tenant() {
    return kind == Kind.TENANT ? name : "";
  }

  @Override
  public String toString() {
    return kind.label() + " " + name;
  }
}
