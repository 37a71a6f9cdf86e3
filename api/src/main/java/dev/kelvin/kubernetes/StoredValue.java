package dev.kelvin.kubernetes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A value that an API server has stored.
 *
 * @param fields empty if it cannot be decoded
 * @param remark why it has no fields, or only numbered ones; otherwise empty
 */
@NullMarked
record StoredValue(Fields fields, String remark) {
  private static final String PROTOBUF_PREFIX = "k8s\0";
  private static final Pattern ENCRYPTED =
      Pattern.compile("k8s:enc:(?:([\\w-]+):v\\d:([\\w.-]+):)?");
  private static final int HEAD_BYTES = 256;

  /** Returns nothing for the values of other programs. */
  static Optional<StoredValue> read(ByteString value) {
    var head = value.substring(0, Math.min(value.size(), HEAD_BYTES)).toString(ISO_8859_1);
    var encrypted = ENCRYPTED.matcher(head);
    if (encrypted.lookingAt()) {
      var how =
          encrypted.group(1) == null
              ? ""
              : " (provider " + encrypted.group(1) + ", name " + encrypted.group(2) + ")";
      return Optional.of(without("encrypted by the API server" + how, value));
    }
    boolean json = head.stripLeading().startsWith("{");
    try {
      if (head.startsWith(PROTOBUF_PREFIX)) {
        return Optional.of(ofProtobuf(value.substring(PROTOBUF_PREFIX.length())));
      }
      return json || value.startsWith(JsonTree.CBOR_PREFIX) ? ofJson(value) : Optional.empty();
    } catch (IOException e) {
      var reason = e instanceof UnreadableException ? e.getMessage() : "it is cut off or damaged";
      return json && !head.contains("\"apiVersion\"")
          ? Optional.empty()
          : Optional.of(without("cannot be decoded: " + reason, value));
    }
  }

  static StoredValue without(String reason, ByteString value) {
    return new StoredValue(new Fields(), reason + "; " + value.size() + " bytes");
  }

  private static Optional<StoredValue> ofJson(ByteString value) throws IOException {
    return JsonTree.read(value, 0, new Budget()) instanceof Fields fields
            && fields.get("apiVersion") instanceof String
            && fields.get("kind") instanceof String
        ? Optional.of(new StoredValue(fields, ""))
        : Optional.empty();
  }

  /** The envelope has the type in field 1, and the object in field 2. */
  private static StoredValue ofProtobuf(ByteString bytes) throws IOException {
    var budget = new Budget();
    var envelope = WireField.parse(bytes, 0, budget);
    var type = WireField.parse(WireField.find(envelope, 1).bytes(), 0, budget);
    var apiVersion = WireField.find(type, 1).text();
    var kind = WireField.find(type, 2).text();
    var object = WireField.find(envelope, 2);
    if (kind.isEmpty() || !object.delimited()) {
      throw new UnreadableException("it has no " + (kind.isEmpty() ? "kind" : "object"));
    }
    var tree = new ProtobufTree(budget);
    var message = Schema.nameOf(apiVersion, kind);
    var fields =
        message.isPresent()
            ? tree.object(message.get(), object.bytes())
            : tree.objectOfUnknownKind(object.bytes());
    fields.put("apiVersion", apiVersion);
    fields.put("kind", kind);
    return new StoredValue(
        fields, message.isPresent() ? "" : "this kind is unknown, so its fields have numbers");
  }

  boolean isDecoded() {
    return !fields.values().isEmpty();
  }
}
