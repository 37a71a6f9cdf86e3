package dev.kelvin.kubernetes;

import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Hides the data of Secrets. */
@NullMarked
final class Secrets {
  /** Is not shown, but compared. So a difference names the entries that have changed. */
  record Hidden(Object value) {}

  private static final Set<String> HARMLESS =
      Set.of("apiVersion", "kind", "metadata", "type", "immutable");

  /** These annotations of Kubernetes say whose token a Secret has. */
  private static final String ACCOUNT_ANNOTATIONS = "kubernetes.io/service-account.";

  private Secrets() {}

  static boolean isSecret(Fields object) {
    return "Secret".equals(object.get("kind"));
  }

  /** kubectl and other tools keep copies of the data in annotations, each in its own form. */
  static void hide(Fields secret) {
    secret.values().replaceAll((name, value) -> HARMLESS.contains(name) ? value : hidden(value));
    secret
        .child("metadata")
        .child("annotations")
        .values()
        .replaceAll(
            (name, value) -> name.startsWith(ACCOUNT_ANNOTATIONS) ? value : new Hidden(value));
  }

  private static Object hidden(Object data) {
    if (data instanceof Fields entries) {
      entries.values().replaceAll((_, value) -> new Hidden(value));
      return entries;
    }
    return new Hidden(data);
  }
}
