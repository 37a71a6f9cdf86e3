package dev.kelvin.app.server;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * Sends a datagram to a Unix socket of Linux. Java has no such sockets, so the C library does it.
 */
@NullMarked
final class UnixDatagram {
  private static final int AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int MAX_NAME_BYTES = 108;

  private UnixDatagram() {}

  /**
   * @param name a path, or an abstract name that begins with {@code @}
   */
  static void send(String name, String text) throws IOException {
    var path = name.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8);
    if (path.length > MAX_NAME_BYTES) {
      throw new IOException(name + " is longer than " + MAX_NAME_BYTES + " bytes");
    }
    int socket =
        call(
            "socket",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
            AF_UNIX,
            SOCK_DGRAM,
            0);
    try (var arena = Arena.ofConfined()) {
      int length = Short.BYTES + path.length;
      var address = arena.allocate(length, Short.BYTES);
      address.asByteBuffer().order(ByteOrder.nativeOrder()).putShort((short) AF_UNIX).put(path);
      var message = arena.allocateFrom(text);
      call(
          "sendto",
          FunctionDescriptor.of(
              JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT),
          socket,
          message,
          message.byteSize() - 1,
          0,
          address,
          length);
    } finally {
      call("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT), socket);
    }
  }

  @SuppressWarnings("restricted")
  private static int call(String function, FunctionDescriptor type, Object... arguments)
      throws IOException {
    var linker = Linker.nativeLinker();
    int result;
    try {
      var handle = linker.downcallHandle(linker.defaultLookup().findOrThrow(function), type);
      result = ((Number) handle.invokeWithArguments(arguments)).intValue();
    } catch (Throwable e) {
      throw new IOException("cannot call " + function + ": " + e, e);
    }
    if (result < 0) {
      throw new IOException(function + " has failed");
    }
    return result;
  }
}
