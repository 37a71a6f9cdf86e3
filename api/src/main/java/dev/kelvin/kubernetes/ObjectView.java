package dev.kelvin.kubernetes;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Shows the values of a Kubernetes API server as YAML, and their differences by field. A comment
 * stands for a value that is encrypted or cannot be decoded.
 *
 * @param secrets whether to show the data of Secrets
 * @param managedFields whether to show {@code metadata.managedFields}
 * @param maxCharacters the length after which a text is cut off
 */
@NullMarked
public record ObjectView(boolean secrets, boolean managedFields, int maxCharacters) {
  private static final String MANAGED_FIELDS = "managedFields";

  /**
   * A text, and what its values have that a view can hide.
   *
   * @param text whole lines
   * @param secrets whether a value is a Secret
   * @param managedFields whether a value has managed fields
   */
  public record Shown(String text, boolean secrets, boolean managedFields) {}

  /** Returns nothing if the value is not from Kubernetes. */
  public Optional<Shown> yaml(ByteString bytes) {
    return StoredValue.read(bytes)
        .map(
            value -> {
              boolean managed = hasManagedFields(value);
              var text = new YamlText(maxCharacters);
              whole("", conceal(value), text);
              return new Shown(text.toString(), Secrets.isSecret(value.fields()), managed);
            });
  }

  /**
   * Returns lines that begin with "- ", "+ " or "# ", or nothing if neither value is from
   * Kubernetes. An empty value stands for a missing key.
   */
  public Optional<Shown> difference(ByteString beforeBytes, ByteString afterBytes) {
    var old = StoredValue.read(beforeBytes);
    var next = StoredValue.read(afterBytes);
    if (old.isEmpty() && next.isEmpty()) {
      return Optional.empty();
    }
    var before = old.orElseGet(() -> foreign(beforeBytes));
    var after = next.orElseGet(() -> foreign(afterBytes));
    boolean secret = Secrets.isSecret(before.fields()) || Secrets.isSecret(after.fields());
    boolean managed = hasManagedFields(before) || hasManagedFields(after);
    boolean equal = before.equals(after);
    conceal(before);
    conceal(after);
    var text = new YamlText(maxCharacters);
    if (before.isDecoded() && after.isDecoded()) {
      new FieldDifference(text).objects(before.fields(), after.fields());
    } else {
      whole("- ", before, text);
      whole("+ ", after, text);
    }
    if (text.isEmpty()) {
      text.comment("", equal ? "all fields are the same" : "only the managed fields differ");
    }
    return Optional.of(new Shown(text.toString(), secret, managed));
  }

  private static StoredValue foreign(ByteString value) {
    return value.isEmpty()
        ? new StoredValue(new Fields(), "")
        : StoredValue.without("not an object of Kubernetes", value);
  }

  private static boolean hasManagedFields(StoredValue value) {
    return value.fields().child("metadata").get(MANAGED_FIELDS) != null;
  }

  /** Changes the value, and returns it. */
  private StoredValue conceal(StoredValue value) {
    if (!secrets && Secrets.isSecret(value.fields())) {
      Secrets.hide(value.fields());
    }
    if (!managedFields) {
      value.fields().child("metadata").values().remove(MANAGED_FIELDS);
    }
    return value;
  }

  private static void whole(String prefix, StoredValue value, YamlText text) {
    if (!value.remark().isEmpty()) {
      text.comment(prefix, value.remark());
    }
    if (value.isDecoded()) {
      text.add(prefix, value.fields().values());
    }
  }
}
