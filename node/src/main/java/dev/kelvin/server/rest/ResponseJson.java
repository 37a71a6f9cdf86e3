package dev.kelvin.server.rest;

import static io.netty.buffer.ByteBufUtil.writeAscii;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Base64;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Translates one response from protobuf's encoding into its JSON mapping while it arrives, with
 * memory that does not depend on its length. Protobuf's library needs all of a message as objects.
 * The fields keep their order, and the elements of a list must follow each other.
 */
@NullMarked
final class ResponseJson {
  /** A tag, and a number or a length. */
  private static final int MAX_FIELD_HEAD_BYTES = 15;

  private static final int BLOCK_BYTES = 768;

  /** The number of the field that has the value of a map's entry. */
  private static final int MAP_VALUE = 2;

  /** A message that has begun. */
  private static final class Level {
    final Descriptor type;

    /** What is left of the response when this message ends. */
    final long restBytes;

    /** Whether it is the entry of a map, which has its key and then its value. */
    final boolean entry;

    @Nullable FieldDescriptor lastField;

    Level(Descriptor type, long restBytes, boolean entry) {
      this.type = type;
      this.restBytes = restBytes;
      this.entry = entry;
    }

    /** What closes the last field. */
    String fieldEnd() {
      if (lastField == null || !lastField.isRepeated()) {
        return "";
      }
      return lastField.isMapField() ? "}" : "]";
    }
  }

  private final ArrayDeque<Level> levels = new ArrayDeque<>();
  private long restBytes;

  /** What is left of the string that has begun; -1 outside of strings. */
  private long stringBytes = -1;

  private boolean binary;

  /** What is left of a field that this release does not know. A later member can have sent it. */
  private long unknownBytes;

  /** The list of numbers that has begun. They follow each other without tags. */
  private @Nullable FieldDescriptor packed;

  /** What is left of the response when that list ends. */
  private long afterPackedBytes;

  ResponseJson(Descriptor type, long lengthBytes) {
    restBytes = lengthBytes;
    levels.push(new Level(type, 0, false));
  }

  /** Bytes of the response that are not translated yet. */
  long restBytes() {
    return restBytes;
  }

  /**
   * Translates what has arrived, except for a few bytes that need those after them.
   *
   * @return whether the response is complete
   */
  boolean translate(ByteBuf in, ByteBuf out) {
    while (!levels.isEmpty()) {
      var level = levels.element();
      if (stringBytes >= 0) {
        if (!string(in, out)) {
          return false;
        }
      } else if (unknownBytes > 0) {
        if (!skip(in)) {
          return false;
        }
      } else if (restBytes == level.restBytes) {
        if (!level.entry) {
          writeAscii(out, level.lastField == null ? "{" : level.fieldEnd());
          out.writeByte('}');
        }
        levels.pop();
      } else if (in.readableBytes() < Math.min(restBytes, MAX_FIELD_HEAD_BYTES)) {
        return false;
      } else {
        field(level, in, out);
      }
    }
    return true;
  }

  private void field(Level level, ByteBuf in, ByteBuf out) {
    var field = packed;
    if (field == null) {
      int tag = (int) varint(in);
      field = level.type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      int wireType = WireFormat.getTagWireType(tag);
      boolean hasLength = wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
      if (field == null) {
        long value = number(wireType, in);
        unknownBytes = hasLength ? value : 0;
        return;
      }
      if (field.isPackable() && hasLength) {
        long length = varint(in);
        packed = length == 0 ? null : field;
        afterPackedBytes = restBytes - length;
        return;
      }
    }
    long value = number(field.getLiteType().getWireType(), in);
    if (restBytes == afterPackedBytes) {
      packed = null;
    }
    if (level.entry) {
      if (field.getNumber() == MAP_VALUE) {
        out.writeByte(':');
      }
    } else if (field.equals(level.lastField)) {
      out.writeByte(',');
    } else if (value == 0 && isLeftOutIfZero(field)) {
      return;
    } else {
      writeAscii(out, level.fieldEnd());
      writeAscii(out, level.lastField == null ? "{\"" : ",\"");
      writeAscii(out, field.getName());
      writeAscii(out, field.isMapField() ? "\":{" : field.isRepeated() ? "\":[" : "\":");
      level.lastField = field;
    }
    switch (field.getType()) {
      case MESSAGE ->
          levels.push(new Level(field.getMessageType(), restBytes - value, field.isMapField()));
      case STRING, BYTES -> {
        out.writeByte('"');
        stringBytes = value;
        binary = field.getType() == FieldDescriptor.Type.BYTES;
      }
      default -> writeAscii(out, scalar(field, value));
    }
  }

  private static boolean isLeftOutIfZero(FieldDescriptor field) {
    return !field.isRepeated() && !field.hasPresence() && field.getLiteType().isPackable();
  }

  private static String scalar(FieldDescriptor field, long value) {
    return switch (field.getType()) {
      case BOOL -> Boolean.toString(value != 0);
      case INT32 -> Integer.toString((int) value);
      case UINT32, FIXED32 -> Integer.toUnsignedString((int) value);
      case INT64 -> "\"" + value + "\"";
      case UINT64, FIXED64 -> "\"" + Long.toUnsignedString(value) + "\"";
      case ENUM -> {
        var constant = field.getEnumType().findValueByNumber((int) value);
        yield constant == null ? Long.toString(value) : "\"" + constant.getName() + "\"";
      }
      default -> throw new IllegalStateException("no response has a field like " + field);
    };
  }

  /** Returns whether the string has ended. */
  private boolean string(ByteBuf in, ByteBuf out) {
    boolean ends = in.readableBytes() >= stringBytes;
    // Base64 takes three bytes at a time.
    int length = ends ? (int) stringBytes : in.readableBytes() / 3 * 3;
    restBytes -= length;
    stringBytes = ends ? -1 : stringBytes - length;
    if (binary) {
      base64(in, length, out);
    } else {
      escape(take(in, length), out);
    }
    if (ends) {
      out.writeByte('"');
    }
    return ends;
  }

  /** Encodes through two small arrays, so that a long value leaves no garbage. */
  private static void base64(ByteBuf in, int length, ByteBuf out) {
    out.ensureWritable(Math.ceilDiv(length, 3) * 4);
    if (length >= BLOCK_BYTES) {
      var block = new byte[BLOCK_BYTES];
      var encoded = new byte[BLOCK_BYTES / 3 * 4];
      for (int blocks = length / BLOCK_BYTES; blocks > 0; blocks--) {
        in.readBytes(block);
        out.writeBytes(encoded, 0, Base64.getEncoder().encode(block, encoded));
      }
    }
    out.writeBytes(Base64.getEncoder().encode(take(in, length % BLOCK_BYTES)));
  }

  private static byte[] take(ByteBuf in, int length) {
    var bytes = new byte[length];
    in.readBytes(bytes);
    return bytes;
  }

  private static void escape(byte[] text, ByteBuf out) {
    for (byte next : text) {
      if (next == '"' || next == '\\') {
        out.writeByte('\\').writeByte(next);
      } else if (next >= 0 && next < ' ') {
        writeAscii(out, "\\u%04x".formatted(next));
      } else {
        out.writeByte(next);
      }
    }
  }

  /** Returns whether the unknown field has ended. */
  private boolean skip(ByteBuf in) {
    int length = (int) Math.min(unknownBytes, in.readableBytes());
    in.skipBytes(length);
    restBytes -= length;
    unknownBytes -= length;
    return unknownBytes == 0;
  }

  /** Reads the value of a field, or its length. */
  private long number(int wireType, ByteBuf in) {
    return switch (wireType) {
      case WireFormat.WIRETYPE_FIXED32 -> {
        restBytes -= Integer.BYTES;
        yield in.readIntLE();
      }
      case WireFormat.WIRETYPE_FIXED64 -> {
        restBytes -= Long.BYTES;
        yield in.readLongLE();
      }
      default -> varint(in);
    };
  }

  private long varint(ByteBuf in) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.readByte();
      restBytes--;
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }
}
