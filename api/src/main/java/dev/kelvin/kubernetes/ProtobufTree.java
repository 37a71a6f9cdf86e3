package dev.kelvin.kubernetes;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decodes the protobuf of one object into the fields of its JSON. Unknown fields get numbers. */
@NullMarked
final class ProtobufTree {
  private static final String MACHINERY = ".k8s.io.apimachinery.pkg.";

  private final Budget budget;

  ProtobufTree(Budget budget) {
    this.budget = budget;
  }

  Fields object(String type, ByteString bytes) throws IOException {
    return message(type, WireField.parse(bytes, 0, budget), 0);
  }

  Fields objectOfUnknownKind(ByteString bytes) throws IOException {
    var wire = WireField.parse(bytes, 0, budget);
    var first = WireField.find(wire, 1);
    if (!first.delimited()) {
      return numbered(wire, 0);
    }
    var fields = numbered(wire.stream().filter(field -> field.number() != 1).toList(), 0);
    fields.put("metadata", struct(Schema.META + "ObjectMeta", first.bytes(), 1));
    return fields;
  }

  private Fields message(String type, List<WireField> wire, int depth) throws IOException {
    var fields = new Fields();
    var schema = Schema.message(type);
    for (var same : byNumber(wire).values()) {
      var field = declared(schema, same);
      if (field == null) {
        putNumbered(same, fields, depth);
      } else if (field.getLabel() == Label.LABEL_REPEATED) {
        fields.put(JsonTags.name(field), repeated(field, same, depth));
      } else if (!same.getLast().isZero() || !JsonTags.omitsZero(type, field)) {
        var value = value(field, same.getLast(), depth);
        if (value instanceof Fields inner && JsonTags.isInlined(type, field)) {
          inline(field.getName(), inner, fields);
        } else {
          fields.put(JsonTags.name(field), value);
        }
      }
    }
    return fields;
  }

  private static Map<Integer, List<WireField>> byNumber(List<WireField> wire) {
    var groups = new LinkedHashMap<Integer, List<WireField>>();
    for (var field : wire) {
      groups.computeIfAbsent(field.number(), _ -> new ArrayList<>(1)).add(field);
    }
    return groups;
  }

  /** Returns null if the schema has no field of this number and wire type. */
  private static @Nullable FieldDescriptorProto declared(
      DescriptorProto schema, List<WireField> same) {
    for (var field : schema.getFieldList()) {
      if (field.getNumber() == same.getFirst().number()) {
        boolean delimited =
            switch (field.getType()) {
              case TYPE_STRING, TYPE_BYTES, TYPE_MESSAGE -> true;
              default -> false;
            };
        return same.stream().allMatch(each -> each.delimited() == delimited) ? field : null;
      }
    }
    return null;
  }

  /** Numbers stay below the name of the struct, because the outer one can have the same. */
  private static void inline(String name, Fields inner, Fields outer) {
    var unknown = new Fields();
    inner
        .values()
        .forEach((key, value) -> (Fields.isNumber(key) ? unknown : outer).put(key, value));
    if (!unknown.values().isEmpty()) {
      outer.put(name, unknown);
    }
  }

  private Object repeated(FieldDescriptorProto field, List<WireField> same, int depth)
      throws IOException {
    if (field.hasTypeName() && Schema.message(field.getTypeName()).getOptions().getMapEntry()) {
      var valueField = Schema.message(field.getTypeName()).getField(1);
      var map = new Fields();
      for (var each : same) {
        var entry = WireField.parse(each.bytes(), depth + 1, budget);
        map.put(
            WireField.find(entry, 1).text(),
            value(valueField, WireField.find(entry, 2), depth + 1));
      }
      return map;
    }
    var items = new ArrayList<>();
    for (var each : same) {
      items.add(value(field, each, depth + 1));
    }
    return items;
  }

  private Object value(FieldDescriptorProto field, WireField wire, int depth) throws IOException {
    return switch (field.getType()) {
      case TYPE_MESSAGE -> struct(field.getTypeName(), wire.bytes(), depth + 1);
      case TYPE_STRING -> wire.text();
      case TYPE_BYTES -> base64(wire.bytes());
      case TYPE_BOOL -> new Literal(Boolean.toString(wire.integer() != 0));
      default -> Literal.of(wire.integer());
    };
  }

  /** Some messages are no objects in JSON. */
  private Object struct(String type, ByteString bytes, int depth) throws IOException {
    var wire = WireField.parse(bytes, depth, budget);
    var first = WireField.find(wire, 1);
    return switch (type) {
      case Schema.META + "Time" -> Times.time(wire, Times.SECONDS);
      case Schema.META + "MicroTime" -> Times.time(wire, Times.MICROSECONDS);
      case Schema.META + "Duration" -> Times.duration(first.integer());
      case MACHINERY + "api.resource.Quantity" -> first.text();
      case MACHINERY + "util.intstr.IntOrString" ->
          first.isZero()
              ? Literal.of(WireField.find(wire, 2).integer())
              : WireField.find(wire, 3).text();
      case Schema.META + "FieldsV1", MACHINERY + "runtime.RawExtension" ->
          embedded(first.bytes(), depth);
      default ->
          type.endsWith(".ExtraValue")
              ? wire.stream().map(WireField::text).toList()
              : message(type, wire, depth);
    };
  }

  private Object embedded(ByteString json, int depth) throws UnreadableException {
    try {
      return json.isEmpty() ? Literal.NULL : JsonTree.read(json, depth, budget);
    } catch (UnreadableException beyondLimit) {
      throw beyondLimit;
    } catch (IOException noJson) {
      return base64(json);
    }
  }

  private Fields numbered(List<WireField> wire, int depth) throws IOException {
    var fields = new Fields();
    for (var same : byNumber(wire).values()) {
      putNumbered(same, fields, depth);
    }
    return fields;
  }

  private void putNumbered(List<WireField> same, Fields fields, int depth) throws IOException {
    var items = new ArrayList<>();
    for (var each : same) {
      items.add(each.delimited() ? guess(each.bytes(), depth + 1) : Literal.of(each.integer()));
    }
    fields.put(
        Integer.toString(same.getFirst().number()), items.size() == 1 ? items.getFirst() : items);
  }

  /** Without a schema, a text, a message and other bytes can only be told apart by their looks. */
  private Object guess(ByteString bytes, int depth) throws IOException {
    if (bytes.isValidUtf8() && !hasControlCharacter(bytes)) {
      return bytes.toStringUtf8();
    }
    try {
      return numbered(WireField.parse(bytes, depth, budget), depth);
    } catch (InvalidProtocolBufferException noMessage) {
      return bytes.isValidUtf8() ? bytes.toStringUtf8() : base64(bytes);
    }
  }

  private static boolean hasControlCharacter(ByteString bytes) {
    for (int i = 0; i < bytes.size(); i++) {
      if (Byte.toUnsignedInt(bytes.byteAt(i)) < ' ') {
        return true;
      }
    }
    return false;
  }

  private static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }
}
