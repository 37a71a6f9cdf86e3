package dev.kelvin.cli.export;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Pattern;

/** Writes an export, with the same bytes as the console's {@code export-file.js}. */
public final class ExportWriter {
  static final String FORMAT = "kelvin-export-1";

  /** What terminals obey, and what editors change. */
  private static final Pattern UNSAFE =
      Pattern.compile(
          "[\\x00-\\x08\\x0b\\x0c\\x0e-\\x1f\\x7f-\\x9f\\x{2028}\\x{2029}\\x{feff}\\x{fffd}]");

  private final OutputStream out;
  private final ExportChecksum checksum;

  /** Writes the first line. */
  public ExportWriter(OutputStream out, ByteString prefix, long revision) throws IOException {
    this.out = out;
    checksum = new ExportChecksum(prefix, Long.toString(revision));
    line(
        "\"format\":\"%s\",%s,\"revision\":\"%d\""
            .formatted(FORMAT, field("prefix", prefix), revision));
  }

  /** The keys must come in their order. */
  public void add(KeyValue kv) throws IOException {
    checksum.add(kv);
    var lease = kv.getLease() == 0 ? "" : ",\"lease\":\"%016x\"".formatted(kv.getLease());
    line(field("key", kv.getKey()) + "," + field("value", kv.getValue()) + lease);
  }

  /** Writes the last line. No import takes a file without it. */
  public void finish() throws IOException {
    line("\"checksum\":\"" + checksum.hex() + "\"");
    out.flush();
  }

  private void line(String fields) throws IOException {
    out.write(("{" + fields + "}\n").getBytes(StandardCharsets.UTF_8));
  }

  private static String field(String name, ByteString bytes) {
    // Bytes that are not UTF-8 become U+FFFD.
    var text = bytes.toStringUtf8();
    if (UNSAFE.matcher(text).find()) {
      return "\"%s_base64\":\"%s\""
          .formatted(name, Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }
    var escaped =
        text.replace("\\", "\\\\")
            .replace("\"", "\\\"")
            .replace("\n", "\\n")
            .replace("\r", "\\r")
            .replace("\t", "\\t");
    return "\"" + name + "\":\"" + escaped + "\"";
  }
}
