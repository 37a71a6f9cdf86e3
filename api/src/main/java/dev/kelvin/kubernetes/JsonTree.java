package dev.kelvin.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import org.jspecify.annotations.NullMarked;

/** Decodes JSON, and CBOR as Kubernetes writes it. */
@NullMarked
final class JsonTree {
  static final ByteString CBOR_PREFIX = ByteString.fromHex("d9d9f7");

  /** Marks bytes that JSON has in base64. Kubernetes writes text as bytes without a tag. */
  private static final int BASE64_TAG = 22;

  private final JsonParser parser;
  private final Budget budget;

  private JsonTree(JsonParser parser, Budget budget) {
    this.parser = parser;
    this.budget = budget;
  }

  static Object read(ByteString bytes, int depth, Budget budget) throws IOException {
    // A factory keeps the names of the fields that it has seen, so none is shared.
    var factory = bytes.startsWith(CBOR_PREFIX) ? new CBORFactory() : new JsonFactory();
    try (var parser = factory.createParser(bytes.toByteArray())) {
      parser.nextToken();
      var tree = new JsonTree(parser, budget).value(depth);
      if (parser.nextToken() != null) {
        throw new JsonParseException(parser, "more than one value");
      }
      return tree;
    } catch (RuntimeException e) {
      // The parser of CBOR refuses some lengths and references in this way.
      throw new IOException(e);
    }
  }

  private Object value(int depth) throws IOException {
    budget.countField(depth);
    return switch (parser.currentToken()) {
      case START_OBJECT -> {
        var fields = new Fields();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
          var name = text(parser.currentName());
          parser.nextToken();
          fields.put(name, value(depth + 1));
        }
        yield fields;
      }
      case START_ARRAY -> {
        var items = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          items.add(value(depth + 1));
        }
        yield items;
      }
      case VALUE_STRING -> text(parser.getText());
      case VALUE_EMBEDDED_OBJECT -> {
        boolean binary =
            parser instanceof CBORParser cbor && cbor.getCurrentTags().contains(BASE64_TAG);
        var bytes = parser.getBinaryValue();
        yield budget.counted(
            binary ? Base64.getEncoder().encodeToString(bytes) : new String(bytes, UTF_8));
      }
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT, VALUE_TRUE, VALUE_FALSE, VALUE_NULL ->
          new Literal(budget.counted(parser.getText()));
      case null, default -> throw new JsonParseException(parser, "no value");
    };
  }

  /** An escape can stand for half a surrogate pair, which no output can have. */
  private String text(String parsed) throws UnreadableException {
    return new String(budget.counted(parsed).getBytes(UTF_8), UTF_8);
  }
}
