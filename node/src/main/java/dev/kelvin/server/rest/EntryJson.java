package dev.kelvin.server.rest;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.mvccpb.KeyValue;
import jakarta.json.Json;
import jakarta.json.JsonBuilderFactory;
import jakarta.json.JsonObjectBuilder;
import java.util.Base64;
import java.util.Map;

/**
 * Encodes entries in JSON. A key or a value that is UTF-8 text is in the field {@code key} or
 * {@code value}. Other bytes are in base64, in {@code keyBase64} or {@code valueBase64}.
 */
final class EntryJson {
  /** Created once, because the search for an implementation costs more than most responses. */
  static final JsonBuilderFactory JSON = Json.createBuilderFactory(Map.of());

  /** Most bytes of an entry without its key and value. */
  private static final int FIELDS_BYTES = 240;

  private EntryJson() {}

  /** Returns the most bytes that the JSON of an entry can have. */
  static long maxBytes(KeyValue kv) {
    return FIELDS_BYTES + maxBytes(kv.getKey()) + maxBytes(kv.getValue());
  }

  private static long maxBytes(ByteString bytes) {
    long base64 = (bytes.size() + 2L) / 3 * 4;
    long text = 0;
    for (byte next : bytes.toByteArray()) {
      text += next >= 0 && next < ' ' ? 6 : next == '"' || next == '\\' ? 2 : 1;
    }
    return base64 + text;
  }

  /**
   * @param value whether to include the value
   */
  static JsonObjectBuilder entry(KeyValue kv, boolean value) {
    var entry = JSON.createObjectBuilder();
    bytes(entry, "key", kv.getKey(), false);
    if (value) {
      bytes(entry, "value", kv.getValue(), false);
    }
    return revisions(entry, kv);
  }

  /** Encodes an entry with key and value in base64, and also as text if they are text. */
  static JsonObjectBuilder full(KeyValue kv) {
    var entry = JSON.createObjectBuilder();
    bytes(entry, "key", kv.getKey(), true);
    bytes(entry, "value", kv.getValue(), true);
    return revisions(entry, kv);
  }

  private static JsonObjectBuilder revisions(JsonObjectBuilder entry, KeyValue kv) {
    entry
        .add("createRevision", kv.getCreateRevision())
        .add("modRevision", kv.getModRevision())
        .add("version", kv.getVersion())
        .add("lease", kv.getLease());
    // JavaScript rounds numbers of this size.
    return kv.getLease() == 0 ? entry : entry.add("leaseId", Long.toString(kv.getLease()));
  }

  static void key(JsonObjectBuilder object, ByteString key) {
    bytes(object, "key", key, false);
  }

  private static void bytes(
      JsonObjectBuilder object, String name, ByteString bytes, boolean always) {
    boolean text = bytes.isValidUtf8();
    if (always || !text) {
      object.add(name + "Base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }
    if (text) {
      object.add(name, bytes.toStringUtf8());
    }
  }
}
