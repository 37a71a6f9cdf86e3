package dev.kelvin.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.SourceCodeInfo.Location;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.v3electionpb.LeaderResponse;
import dev.kelvin.proto.v3lockpb.LockResponse;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Protobuf's library tells what is right. */
class ResponseJsonTest {
  private final Random random = new Random(1);

  static String translate(Message response, int pieceBytes) {
    var whole = Unpooled.wrappedBuffer(response.toByteArray());
    var json = new ResponseJson(response.getDescriptorForType(), whole.readableBytes());
    var arrived = Unpooled.buffer();
    var text = Unpooled.buffer();
    while (!json.translate(arrived, text)) {
      assertTrue(whole.isReadable(), "the response has ended");
      assertTrue(arrived.readableBytes() < 15, "more than the head of a field waits");
      arrived.writeBytes(whole, Math.min(pieceBytes, whole.readableBytes()));
    }
    return text.toString(StandardCharsets.UTF_8);
  }

  @Test
  void packedNumbersAreAList() {
    var location = Location.newBuilder().addAllPath(List.of(0, 300, -1)).addSpan(7).build();
    for (int pieceBytes = 1; pieceBytes < 30; pieceBytes++) {
      assertEquals("{\"path\":[0,300,-1],\"span\":[7]}", translate(location, pieceBytes));
    }
  }

  @Test
  void everyResponseIsTheSameHoweverItIsCut() throws Exception {
    var printer =
        JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
    var methods =
        Stream.of(
                RangeResponse.getDescriptor(),
                LockResponse.getDescriptor(),
                LeaderResponse.getDescriptor())
            .flatMap(type -> type.getFile().getServices().stream())
            .flatMap(service -> service.getMethods().stream())
            .toList();
    assertTrue(methods.size() > 40);
    for (var method : methods) {
      for (int pieceBytes = 1; pieceBytes < 30; pieceBytes++) {
        var response = message(method.getOutputType(), 0);
        assertEquals(printer.print(response), translate(response, pieceBytes));
      }
    }
  }

  private Message message(Descriptor type, int depth) {
    var message = DynamicMessage.newBuilder(type);
    for (var field : type.getFields()) {
      for (int i = depth < 5 ? random.nextInt(3) : 0; i > 0; i--) {
        if (field.isRepeated()) {
          message.addRepeatedField(field, value(field, depth));
        } else {
          message.setField(field, value(field, depth));
        }
      }
    }
    return message.build();
  }

  private Object value(FieldDescriptor field, int depth) {
    var bytes = new byte[random.nextInt(5) * random.nextInt(50)];
    random.nextBytes(bytes);
    return switch (field.getJavaType()) {
      case MESSAGE -> message(field.getMessageType(), depth + 1);
      case BYTE_STRING -> ByteString.copyFrom(bytes);
      case STRING -> "a\"\\/\0ü😀".repeat(random.nextInt(3));
      case BOOLEAN -> random.nextBoolean();
      case INT -> random.nextInt();
      case LONG -> random.nextLong() >> random.nextInt(64);
      case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(4));
      case FLOAT, DOUBLE -> throw new AssertionError("the gateway cannot write " + field);
    };
  }
}
