package dev.kelvin.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;

/** Stand-ins for the objects of Kubernetes. Each begins with the time at which it was made. */
@NullMarked
public enum Values {
  /** A quarter is random letters, and the rest repeats. */
  COMPRESSIBLE,
  /** As encrypted objects are. */
  RANDOM;

  private static final byte[] TEXT =
      "{\"name\":\"web\",\"ports\":[{\"containerPort\":8080}],\"imagePullPolicy\":\"IfNotPresent\"},"
          .getBytes(StandardCharsets.US_ASCII);

  public ByteString next(int bytes) {
    var value = ByteBuffer.allocate(bytes).putLong(System.nanoTime());
    int randomEnd = this == RANDOM ? bytes : bytes / 4;
    while (value.position() + Long.BYTES <= randomEnd) {
      long bits = ThreadLocalRandom.current().nextLong();
      value.putLong(this == RANDOM ? bits : (bits & 0x0f0f0f0f0f0f0f0fL) + 0x6161616161616161L);
    }
    while (value.hasRemaining()) {
      value.put(TEXT, 0, Math.min(TEXT.length, value.remaining()));
    }
    return UnsafeByteOperations.unsafeWrap(value.array());
  }

  static long ageNanos(ByteString value) {
    return System.nanoTime() - value.asReadOnlyByteBuffer().getLong();
  }
}
