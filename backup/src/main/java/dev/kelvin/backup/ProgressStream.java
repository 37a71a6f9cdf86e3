package dev.kelvin.backup;

import dev.kelvin.text.Bytes;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Tells after each MiB how much was written. */
@NullMarked
public final class ProgressStream extends FilterOutputStream {
  private final Consumer<String> size;
  private long bytes;

  public ProgressStream(OutputStream out, Consumer<String> size) {
    super(out);
    this.size = size;
  }

  @Override
  public void write(byte[] data, int from, int length) throws IOException {
    out.write(data, from, length);
    bytes += length;
    if (bytes % (1 << 20) < length) {
      size.accept(Bytes.size(bytes));
    }
  }
}
