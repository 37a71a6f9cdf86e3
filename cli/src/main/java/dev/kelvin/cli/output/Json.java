package dev.kelvin.cli.output;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.text.Bytes;
import java.util.Base64;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Builds a JSON object in etcdctl's format: without spaces, with bytes in base64, and without
 * fields that are 0 or empty.
 */
public final class Json {
  private final StringBuilder text = new StringBuilder("{");

  public static Json withHeader(ResponseHeader header) {
    return withHeader(header, false);
  }

  public static Json withHeader(ResponseHeader header, boolean hexIds) {
    return new Json().object("header", h -> h.header(header, hexIds));
  }

  /**
   * Begins an object that contains the fields of the header directly. etcdctl uses this form for
   * answers about leases.
   */
  public static Json besideHeader(ResponseHeader header) {
    return new Json().header(header, false);
  }

  private Json header(ResponseHeader header, boolean hexIds) {
    return id("cluster_id", header.getClusterId(), hexIds)
        .id("member_id", header.getMemberId(), hexIds)
        .number("revision", header.getRevision())
        .unsigned("raft_term", header.getRaftTerm());
  }

  private Json name(String name) {
    if (text.length() > 1) {
      text.append(',');
    }
    text.append('"').append(name).append("\":");
    return this;
  }

  public Json number(String name, long value) {
    if (value != 0) {
      name(name).text.append(value);
    }
    return this;
  }

  /** Adds a number, even if it is 0. */
  public Json always(String name, long value) {
    name(name).text.append(value);
    return this;
  }

  public Json none(String name) {
    name(name).text.append("null");
    return this;
  }

  public Json unsigned(String name, long value) {
    if (value != 0) {
      name(name).text.append(Long.toUnsignedString(value));
    }
    return this;
  }

  /** Adds the ID of a cluster or a member, as a number or as a hexadecimal string. */
  public Json id(String name, long id, boolean hex) {
    return hex ? always(name, Bytes.id(id)) : unsigned(name, id);
  }

  public Json flag(String name, boolean value) {
    if (value) {
      name(name).text.append("true");
    }
    return this;
  }

  public Json string(String name, String value) {
    if (!value.isEmpty()) {
      name(name).quote(value);
    }
    return this;
  }

  /** Adds a string, even if it is empty. */
  public Json always(String name, String value) {
    name(name).quote(value);
    return this;
  }

  /** Adds a flag, even if it is false. */
  public Json always(String name, boolean value) {
    name(name).text.append(value);
    return this;
  }

  public Json strings(String name, List<String> values) {
    if (!values.isEmpty()) {
      name(name).text.append('[');
      for (int i = 0; i < values.size(); i++) {
        text.append(i == 0 ? "" : ",");
        quote(values.get(i));
      }
      text.append(']');
    }
    return this;
  }

  public Json bytes(String name, ByteString value) {
    if (!value.isEmpty()) {
      name(name).text.append('"').append(base64(value)).append('"');
    }
    return this;
  }

  public static String base64(ByteString value) {
    return Base64.getEncoder().encodeToString(value.toByteArray());
  }

  public Json object(String name, Consumer<Json> content) {
    var json = new Json();
    content.accept(json);
    return object(name, json);
  }

  public Json object(String name, Json object) {
    name(name).text.append(object);
    return this;
  }

  public Json emptyList(String name) {
    name(name).text.append("[]");
    return this;
  }

  public <T> Json objects(String name, List<T> values, BiConsumer<Json, T> content) {
    if (!values.isEmpty()) {
      name(name).text.append('[');
      for (int i = 0; i < values.size(); i++) {
        var json = new Json();
        content.accept(json, values.get(i));
        text.append(i == 0 ? "" : ",").append(json);
      }
      text.append(']');
    }
    return this;
  }

  public static void keyValue(Json json, KeyValue kv) {
    json.bytes("key", kv.getKey())
        .number("create_revision", kv.getCreateRevision())
        .number("mod_revision", kv.getModRevision())
        .number("version", kv.getVersion())
        .bytes("value", kv.getValue())
        .number("lease", kv.getLease());
  }

  private void quote(String value) {
    JsonStringEncoder.getInstance().quoteAsString(value, text.append('"'));
    text.append('"');
  }

  @Override
  public String toString() {
    return text + "}";
  }
}
