package dev.kelvin.server.rest;

import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Reads requests from JSON, as etcd's gateway does. Protobuf's own library is not used, because a
 * number such as 1e500000000 would keep it busy for minutes, and because it cannot read several
 * messages in a row.
 */
final class GatewayJson {

  /** Messages in a request for a stream, all of which are sent at once. */
  private static final int MAX_MESSAGES = 100;

  /**
   * Memory that a message, or another element of a list, takes in addition to its text or bytes. A
   * key with a value takes the most.
   */
  private static final int ELEMENT_BYTES = 160;

  /** Errors repeat parts of the request, which can be millions of characters long. */
  private static final int MAX_ERROR_CHARS = 500;

  private GatewayJson() {}

  /** Estimates the memory that a request takes when it is read, in bytes. */
  static long memory(ByteString body) {
    long elements = 0;
    for (byte next : body.toByteArray()) {
      elements += next == '{' || next == ',' ? 1 : 0;
    }
    return body.size() + ELEMENT_BYTES * elements;
  }

  /**
   * Reads the body of a request. Without a body, the request is empty.
   *
   * @param type any message of the request's type
   * @param several whether the request is a stream of messages. Otherwise the first one counts.
   * @throws InvalidProtocolBufferException if the body is not valid; the message says why
   */
  static List<Message> read(ByteString body, Message type, boolean several)
      throws InvalidProtocolBufferException {
    var in = new JsonReader(new InputStreamReader(body.newInput(), StandardCharsets.UTF_8));
    var messages = new ArrayList<Message>();
    try {
      while ((several || messages.isEmpty()) && hasNext(in)) {
        if (messages.size() == MAX_MESSAGES) {
          throw new IllegalStateException("more than " + MAX_MESSAGES + " messages");
        }
        var message = type.newBuilderForType();
        merge(in, message);
        messages.add(message.build());
      }
    } catch (IOException | RuntimeException e) {
      var text =
          "the request is not valid JSON for %s, at %s: %s"
              .formatted(type.getDescriptorForType().getName(), in.getPath(), reason(e));
      throw new InvalidProtocolBufferException(
          text.substring(0, Math.min(text.length(), MAX_ERROR_CHARS)));
    }
    return messages.isEmpty() && !several ? List.of(type.getDefaultInstanceForType()) : messages;
  }

  /** The libraries write for programmers, and add a line with a link. */
  private static String reason(Exception e) {
    return switch (e) {
      case MalformedJsonException _ -> "check the quotes, commas and brackets";
      case NumberFormatException _ -> "must be a whole number that fits the field";
      case IllegalArgumentException _ -> "must be base64";
      default -> String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    };
  }

  /** Whether another message follows. Only a lenient reader takes more than one. */
  private static boolean hasNext(JsonReader in) throws IOException {
    in.setStrictness(Strictness.LENIENT);
    try {
      return in.peek() != JsonToken.END_DOCUMENT;
    } catch (EOFException empty) {
      return false;
    } finally {
      in.setStrictness(Strictness.STRICT);
    }
  }

  private static void merge(JsonReader in, Message.Builder to) throws IOException {
    in.beginObject();
    while (in.hasNext()) {
      var field = field(to.getDescriptorForType(), in.nextName());
      if (field == null || in.peek() == JsonToken.NULL) {
        in.skipValue();
      } else if (field.isMapField()) {
        mergeMap(in, field, to);
      } else if (field.isRepeated()) {
        in.beginArray();
        while (in.hasNext()) {
          var value = value(in, field, to);
          if (value != null) {
            to.addRepeatedField(field, value);
          }
        }
        in.endArray();
      } else {
        var value = value(in, field, to);
        if (value != null) {
          to.setField(field, value);
        }
      }
    }
    in.endObject();
  }

  private static void mergeMap(JsonReader in, FieldDescriptor field, Message.Builder to)
      throws IOException {
    var keyField = field.getMessageType().findFieldByName("key");
    var valueField = field.getMessageType().findFieldByName("value");
    in.beginObject();
    while (in.hasNext()) {
      var entry = to.newBuilderForField(field);
      var name = new JsonReader(new StringReader(new JsonPrimitive(in.nextName()).toString()));
      entry.setField(keyField, value(name, keyField, entry));
      to.addRepeatedField(field, entry.setField(valueField, value(in, valueField, entry)).build());
    }
    in.endObject();
  }

  /** Finds a field by its name in the .proto file, or in camel case. */
  private static FieldDescriptor field(Descriptor type, String name) {
    for (var field : type.getFields()) {
      if (field.getName().equals(name) || field.getJsonName().equals(name)) {
        return field;
      }
    }
    return null;
  }

  /** Returns null for a constant that does not exist. As in etcd, it is ignored. */
  private static Object value(JsonReader in, FieldDescriptor field, Message.Builder to)
      throws IOException {
    return switch (field.getType()) {
      case MESSAGE -> {
        var inner = to.newBuilderForField(field);
        merge(in, inner);
        yield inner.build();
      }
      case BYTES -> bytes(text(in));
      case STRING -> text(in);
      case BOOL -> in.nextBoolean();
      case INT32 -> in.nextInt();
      case UINT32, FIXED32 -> Integer.parseUnsignedInt(in.nextString());
      case INT64 -> in.nextLong();
      case UINT64, FIXED64 -> Long.parseUnsignedLong(in.nextString());
      case ENUM -> constant(field.getEnumType(), in.nextString());
      default -> throw new IllegalStateException("no request has a field like " + field);
    };
  }

  private static String text(JsonReader in) throws IOException {
    if (in.peek() != JsonToken.STRING) {
      throw new IllegalStateException("must be a string");
    }
    return in.nextString();
  }

  private static ByteString bytes(String text) {
    boolean forUrls = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
    var decoder = forUrls ? Base64.getUrlDecoder() : Base64.getDecoder();
    return UnsafeByteOperations.unsafeWrap(decoder.decode(text));
  }

  private static EnumValueDescriptor constant(EnumDescriptor type, String text) {
    return text.matches("-?\\d{1,9}")
        ? type.findValueByNumberCreatingIfUnknown(Integer.parseInt(text))
        : type.findValueByName(text);
  }
}
