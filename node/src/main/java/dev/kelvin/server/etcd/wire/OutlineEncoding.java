package dev.kelvin.server.etcd.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.model.Gap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Encodes a response whose {@linkplain Gap gaps} are filled with pieces while it is sent. The
 * encoding is a row of fixed parts, with a gap between each two. Not thread-safe.
 */
@NullMarked
final class OutlineEncoding {
  /** A gap has no length if it is that behind the last part. */
  private record Part(ByteString fixed, int gapField, long gapBytes) {}

  private final ArrayDeque<Part> parts = new ArrayDeque<>();
  private final int length;
  private int gapField;
  private long gapBytes;

  OutlineEncoding(Message outline) {
    length = Math.toIntExact(length(outline));
    var fixed = ByteString.newOutput();
    var out = CodedOutputStream.newInstance(fixed);
    try {
      write(outline, out, fixed);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("a buffer in memory failed", e);
    }
    parts.add(new Part(fixed.toByteString(), 0, 0));
  }

  /** Returns the fields in their order, and each element of a list as one of its own. */
  private static List<Map.Entry<FieldDescriptor, Object>> fields(Message message) {
    return message.getAllFields().entrySet().stream()
        .flatMap(
            field ->
                field.getValue() instanceof List<?> list
                    ? list.stream().map(element -> Map.entry(field.getKey(), (Object) element))
                    : Stream.of(field))
        .toList();
  }

  private static Message only(Message message, Map.Entry<FieldDescriptor, Object> scalar) {
    return message.newBuilderForType().setField(scalar.getKey(), scalar.getValue()).build();
  }

  private static long length(Message message) {
    long length = 0;
    for (var field : fields(message)) {
      int number = field.getKey().getNumber();
      length +=
          switch (field.getValue()) {
            case KeyValue kv ->
                Gap.is(kv) ? Gap.bytes(kv) : CodedOutputStream.computeMessageSize(number, kv);
            case Message inner -> {
              long bytes = length(inner);
              yield CodedOutputStream.computeUInt64Size(number, bytes) + bytes;
            }
            default -> only(message, field).getSerializedSize();
          };
    }
    return length;
  }

  private void write(Message message, CodedOutputStream out, ByteString.Output fixed)
      throws IOException {
    for (var field : fields(message)) {
      int number = field.getKey().getNumber();
      switch (field.getValue()) {
        case KeyValue kv when Gap.is(kv) -> {
          out.flush();
          parts.add(new Part(fixed.toByteString(), number, Gap.bytes(kv)));
          fixed.reset();
        }
        case KeyValue kv -> out.writeMessage(number, kv);
        case Message inner -> {
          out.writeTag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
          out.writeUInt64NoTag(length(inner));
          write(inner, out, fixed);
        }
        default -> only(message, field).writeTo(out);
      }
    }
  }

  /** The length of the whole response. */
  int length() {
    return length;
  }

  /** Returns the next fixed part; nothing while the gap before it is not filled. */
  byte[] nextFixed() {
    if (gapBytes > 0) {
      return new byte[0];
    }
    var part = parts.remove();
    gapField = part.gapField;
    gapBytes = part.gapBytes;
    return part.fixed.toByteArray();
  }

  /** Returns the keys of a piece as they go into the current gap. */
  Encodable fill(RangeResponse piece) {
    gapBytes -= piece.getSerializedSize();
    // The previous value of a put has the same number as the keys of a range.
    return Encodable.of(
        gapField == RangeResponse.KVS_FIELD_NUMBER
            ? piece
            : DeleteRangeResponse.newBuilder().addAllPrevKvs(piece.getKvsList()).build());
  }

  boolean isComplete() {
    return parts.isEmpty();
  }
}
