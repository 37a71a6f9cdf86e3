package dev.kelvin.cli.export;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;

/** Covers the data of a file and not its text, so that encodings and line ends do not matter. */
final class ExportChecksum {
  private final CRC32 crc = new CRC32();

  ExportChecksum(ByteString prefix, String revision) {
    add(prefix);
    add(ByteString.copyFromUtf8(revision));
  }

  void add(KeyValue kv) {
    add(kv.getKey());
    add(kv.getValue());
    add(ByteString.copyFromUtf8(Long.toString(kv.getLease())));
  }

  private void add(ByteString field) {
    crc.update((field.size() + ":").getBytes(StandardCharsets.US_ASCII));
    crc.update(field.asReadOnlyByteBuffer());
  }

  String hex() {
    return "%08x".formatted(crc.getValue());
  }
}
