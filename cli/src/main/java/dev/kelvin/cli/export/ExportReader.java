package dev.kelvin.cli.export;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.io.IOException;
import java.io.Reader;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads an export. Its keys can be trusted only when {@link #next} has returned null. The messages
 * of its exceptions are for the user, and quote nothing of the file.
 */
public final class ExportReader {
  private final JsonLines lines;
  private final ByteString prefix;
  private final ExportChecksum checksum;
  private ByteString lastKey = ByteString.EMPTY;

  /** Reads the first line. */
  public ExportReader(Reader text) throws IOException {
    lines = new JsonLines(text);
    var header = lines.next();
    if (header == null || !ExportWriter.FORMAT.equals(header.get("format"))) {
      throw new IOException(
          "this is no export: its first line must have \"format\":\"" + ExportWriter.FORMAT + "\"");
    }
    prefix = takeBytes(header, "prefix");
    checksum = new ExportChecksum(prefix, header.getOrDefault("revision", ""));
  }

  public ByteString prefix() {
    return prefix;
  }

  /** Returns null at the end of a sound file. */
  public @Nullable KeyValue next() throws IOException {
    var fields = lines.next();
    if (fields == null) {
      throw new IOException("the file is cut: its last line, with the checksum, is missing");
    }
    var expected = fields.get("checksum");
    if (expected != null && fields.size() == 1) {
      checkEnd(expected);
      return null;
    }
    var kv =
        KeyValue.newBuilder()
            .setKey(takeBytes(fields, "key"))
            .setValue(takeBytes(fields, "value"))
            .setLease(takeLease(fields))
            .build();
    if (!fields.isEmpty()) {
      throw lines.mistake("must have only one key, one value, and a lease");
    }
    if (!kv.getKey().startsWith(prefix)) {
      throw lines.mistake("the key must begin with the prefix of the first line");
    }
    if (ByteString.unsignedLexicographicalComparator().compare(kv.getKey(), lastKey) <= 0) {
      throw lines.mistake("the keys must be in the order of their bytes, each once, none empty");
    }
    lastKey = kv.getKey();
    checksum.add(kv);
    return kv;
  }

  private void checkEnd(String expected) throws IOException {
    if (!expected.equals("none") && !expected.equals(checksum.hex())) {
      throw lines.mistake(
          "the checksum does not match, so the file is damaged; if you have edited it, write"
              + " {\"checksum\":\"none\"}");
    }
    if (lines.next() != null) {
      throw lines.mistake("nothing may follow the checksum");
    }
  }

  private ByteString takeBytes(Map<String, String> fields, String name) throws IOException {
    var text = fields.remove(name);
    if (text != null) {
      var bytes = ByteString.copyFromUtf8(text);
      if (!bytes.toStringUtf8().equals(text)) {
        throw lines.mistake(name + " must be valid Unicode");
      }
      return bytes;
    }
    var encoded = fields.remove(name + "_base64");
    if (encoded == null) {
      throw lines.mistake("must have " + name + " or " + name + "_base64");
    }
    try {
      return ByteString.copyFrom(Base64.getDecoder().decode(encoded));
    } catch (IllegalArgumentException e) {
      throw lines.mistake(name + "_base64 must be base64");
    }
  }

  private long takeLease(Map<String, String> fields) throws IOException {
    var id = fields.remove("lease");
    if (id != null && !id.matches("\\p{XDigit}{1,16}")) {
      throw lines.mistake("lease must have up to 16 hexadecimal digits");
    }
    return id == null ? 0 : Long.parseUnsignedLong(id, 16);
  }
}
