package dev.kelvin.kubernetes;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A field of a protobuf message, as far as it can be read without a schema.
 *
 * @param delimited whether it has bytes, and not an integer
 */
@NullMarked
record WireField(int number, boolean delimited, long integer, ByteString bytes) {
  static List<WireField> parse(ByteString message, int depth, Budget budget) throws IOException {
    var fields = new ArrayList<WireField>();
    var in = message.newCodedInput();
    in.enableAliasing(true);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      budget.countField(depth);
      int number = WireFormat.getTagFieldNumber(tag);
      fields.add(
          switch (WireFormat.getTagWireType(tag)) {
            case WireFormat.WIRETYPE_VARINT -> of(number, in.readInt64());
            case WireFormat.WIRETYPE_FIXED64 -> of(number, in.readFixed64());
            case WireFormat.WIRETYPE_FIXED32 -> of(number, in.readFixed32());
            case WireFormat.WIRETYPE_LENGTH_DELIMITED ->
                new WireField(number, true, 0, in.readBytes());
            default -> throw new InvalidProtocolBufferException("no wire type of Kubernetes");
          });
    }
    return fields;
  }

  private static WireField of(int number, long integer) {
    return new WireField(number, false, integer, ByteString.EMPTY);
  }

  /** Returns the last field with a number, or else one that is 0 and empty. */
  static WireField find(List<WireField> fields, int number) {
    for (var field : fields.reversed()) {
      if (field.number == number) {
        return field;
      }
    }
    return of(number, 0);
  }

  boolean isZero() {
    return integer == 0 && bytes.isEmpty();
  }

  String text() {
    return bytes.toStringUtf8();
  }
}
