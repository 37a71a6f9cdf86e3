package dev.kelvin.api.rest;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import com.google.protobuf.util.JsonFormat;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import io.grpc.MethodDescriptor;
import io.vertx.core.buffer.Buffer;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Translates between protobuf's messages and JSON, as etcd's gateway does. Protobuf's own library
 * writes the JSON. It does not read it, because a number such as 1e500000000 would keep it busy for
 * minutes, and because it cannot read several messages in a row.
 */
final class GatewayJson {
  /** Leaves a response as it arrived, so that it is parsed only if there is memory for it. */
  static final MethodDescriptor.Marshaller<ByteString> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(ByteString message) {
          return message.newInput();
        }

        @Override
        public ByteString parse(InputStream message) {
          try {
            // A message that is not compressed is available as a whole.
            return UnsafeByteOperations.unsafeWrap(message.readNBytes(message.available()));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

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
      // The library adds a line with a link.
      var reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
      var text =
          "the request is not valid JSON for %s, at %s: %s"
              .formatted(type.getDescriptorForType().getName(), in.getPath(), reason);
      throw new InvalidProtocolBufferException(
          text.substring(0, Math.min(text.length(), MAX_ERROR_CHARS)));
    }
    return messages.isEmpty() && !several ? List.of(type.getDefaultInstanceForType()) : messages;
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
      case INT64 -> in.nextLong();
      case UINT64 -> Long.parseUnsignedLong(in.nextString());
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

  /**
   * Parses a response.
   *
   * @param type any message of the response's type
   * @throws IOException if there is no memory for its elements. Those of a range with short keys
   *     take many times the memory of their bytes.
   */
  static Message parse(ByteString response, Message type, GatewayMemory memory) throws IOException {
    long elements = elements(response.newCodedInput(), type.getDescriptorForType());
    if (!memory.take(ELEMENT_BYTES * elements)) {
      throw new IOException("no memory for " + elements + " elements");
    }
    var in = response.newCodedInput();
    in.enableAliasing(true);
    return type.getParserForType().parseFrom(in);
  }

  /** Counts the messages and the other elements of lists in a message. */
  private static long elements(CodedInputStream in, Descriptor type) throws IOException {
    long elements = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      var field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      boolean message = field != null && field.getType() == FieldDescriptor.Type.MESSAGE;
      elements += message || field != null && field.isRepeated() ? 1 : 0;
      if (message) {
        int outer = in.pushLimit(in.readRawVarint32());
        elements += elements(in, field.getMessageType());
        in.popLimit(outer);
      } else {
        in.skipField(tag);
      }
    }
    return elements;
  }

  /**
   * Writes a response.
   *
   * @param line whether the response is one of a stream, each of which has a line of its own
   * @throws IOException if there is no memory for the text
   */
  static Buffer write(Message response, boolean line, GatewayMemory memory) throws IOException {
    var text = new Text(memory);
    var out = new OutputStreamWriter(text, StandardCharsets.UTF_8);
    out.write(line ? "{\"result\":" : "");
    PRINTER.appendTo(response, out);
    out.write(line ? "}\n" : "");
    out.flush();
    return text.buffer;
  }

  /**
   * Like {@link #parse} and {@link #write}, for a response of a watch. It parses one event at a
   * time, because all events of a large revision would take more memory than the gateway has.
   */
  static Buffer writeWatch(ByteString response, GatewayMemory memory) throws IOException {
    var head = WatchResponse.newBuilder();
    var in = response.newCodedInput();
    for (int from = 0; !in.isAtEnd(); from = in.getTotalBytesRead()) {
      int tag = in.readTag();
      in.skipField(tag);
      if (!isEvent(tag)) {
        head.mergeFrom(response.substring(from, in.getTotalBytesRead()));
      }
    }
    var text = new Text(memory);
    var out = new OutputStreamWriter(text, StandardCharsets.UTF_8);
    // Every response has a header, and the events are the last field.
    var fields = PRINTER.print(head);
    out.append("{\"result\":").append(fields, 0, fields.length() - 1);
    boolean any = false;
    in = response.newCodedInput();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (isEvent(tag)) {
        out.write(any ? "," : ",\"events\":[");
        PRINTER.appendTo(Event.parseFrom(in.readByteBuffer()), out);
        any = true;
      } else {
        in.skipField(tag);
      }
    }
    out.write(any ? "]}}\n" : "}}\n");
    out.flush();
    return text.buffer;
  }

  private static boolean isEvent(int tag) {
    return WireFormat.getTagFieldNumber(tag) == WatchResponse.EVENTS_FIELD_NUMBER;
  }

  /** Takes memory as it grows. */
  private static final class Text extends OutputStream {
    private final Buffer buffer = Buffer.buffer();
    private final GatewayMemory memory;

    Text(GatewayMemory memory) {
      this.memory = memory;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (!memory.take(length)) {
        throw new IOException("no memory for more than " + buffer.length() + " bytes");
      }
      buffer.appendBytes(bytes, offset, length);
    }
  }
}
