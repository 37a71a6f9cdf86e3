package dev.kelvin.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.JsonFormat;
import dev.kelvin.proto.care.HoldStatus;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Each field that the gateway can meet is read and written as by protobuf's library. */
@NullMarked
class GatewayFieldsTest {
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().omittingInsignificantWhitespace();

  @Test
  void everyFieldOfEveryMessagePassesInBothDirections() throws InvalidProtocolBufferException {
    var types = new LinkedHashSet<Descriptor>();
    for (var served : GatewayMethods.BY_PATH.values()) {
      var method =
          ((ProtoMethodDescriptorSupplier) served.getSchemaDescriptor()).getMethodDescriptor();
      collect(method.getInputType(), types);
      collect(method.getOutputType(), types);
    }
    for (var type : types) {
      if (type.getOptions().getMapEntry()) {
        continue;
      }
      var all = DynamicMessage.newBuilder(type);
      for (var field : type.getFields()) {
        var alone = DynamicMessage.newBuilder(type);
        for (var value : values(field)) {
          for (var message : List.of(alone, all)) {
            passes(with(message, field, value).build());
          }
        }
      }
    }
  }

  @Test
  void theFieldsOfALaterReleaseAreLeftOut() {
    var later =
        UnknownFieldSet.Field.newBuilder()
            .addVarint(-1)
            .addFixed32(1)
            .addFixed64(1)
            .addLengthDelimited(ByteString.copyFrom(new byte[100]));
    var hold =
        HoldStatus.newBuilder()
            .setName("a")
            .setUnknownFields(UnknownFieldSet.newBuilder().addField(99, later.build()).build());
    assertEquals("{\"name\":\"a\"}", ResponseJsonTest.translate(hold.build(), 1));
  }

  private static void collect(Descriptor type, Set<Descriptor> types) {
    if (types.add(type)) {
      type.getFields().stream()
          .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
          .forEach(field -> collect(field.getMessageType(), types));
    }
  }

  private static void passes(Message message) throws InvalidProtocolBufferException {
    var json = PRINTER.preservingProtoFieldNames().print(message);
    for (int pieceBytes : List.of(1, Integer.MAX_VALUE)) {
      assertEquals(json, ResponseJsonTest.translate(message, pieceBytes));
    }
    for (var text : List.of(json, PRINTER.print(message))) {
      assertEquals(
          List.of(message), GatewayJson.read(ByteString.copyFromUtf8(text), message, false), text);
    }
  }

  private static Message.Builder with(Message.Builder to, FieldDescriptor field, Object value) {
    return field.isRepeated() ? to.addRepeatedField(field, value) : to.setField(field, value);
  }

  private static List<?> values(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case MESSAGE ->
          field.isMapField()
              ? entries(field.getMessageType())
              : List.of(DynamicMessage.getDefaultInstance(field.getMessageType()));
      case BYTE_STRING -> List.of(ByteString.EMPTY, ByteString.fromHex("00fbff80"));
      case STRING -> List.of("", "a\"\\/\0ü😀");
      case BOOLEAN -> List.of(false, true);
      case INT -> List.of(0, -1, Integer.MIN_VALUE, Integer.MAX_VALUE);
      case LONG -> List.of(0L, -1L, Long.MIN_VALUE, Long.MAX_VALUE);
      case FLOAT -> List.of(0f, -1.5f);
      case DOUBLE -> List.of(0d, -1.5d);
      case ENUM -> field.getEnumType().getValues();
    };
  }

  private static List<DynamicMessage> entries(Descriptor type) {
    var keyField = type.findFieldByName("key");
    var valueField = type.findFieldByName("value");
    var keys = values(keyField);
    var values = values(valueField);
    return IntStream.range(0, keys.size())
        .mapToObj(
            i ->
                DynamicMessage.newBuilder(type)
                    .setField(keyField, keys.get(i))
                    .setField(valueField, values.get(i % values.size()))
                    .build())
        .toList();
  }
}
