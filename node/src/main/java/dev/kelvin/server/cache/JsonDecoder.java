package dev.kelvin.server.cache;

import dev.kelvin.error.ApiError;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.RequestHandler;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Decodes JSON lines, one request per line (docs/protocols.md). If a line is too long, or if there
 * is no memory for it, the decoder skips the line and answers with an error.
 */
final class JsonDecoder implements RequestDecoder {
  /**
   * Bytes of a line in addition to twice the maximum request size. They leave space for the other
   * fields and for escaped characters.
   */
  private static final int ROOM = 64 << 10;

  /** Bytes that an incomplete line may have before it counts against the memory budget. */
  private static final int FREE = 4096;

  private static final Pattern HTTP = Pattern.compile("[A-Z]{3,7} /");
  private static final int HTTP_START_BYTES = "OPTIONS /".length();

  private final Connection connection;
  private final Node node;
  private final RequestHandler requests;
  private final int maxLine;

  /** Bytes of the memory budget that are taken for the incomplete line. */
  private int reserved;

  /** Bytes of the incomplete line that have been searched for a line break. */
  private int searched;

  private boolean skipping;

  JsonDecoder(Connection connection, Node node, RequestHandler requests) {
    this.connection = connection;
    this.node = node;
    this.requests = requests;
    maxLine = maxLine(requests.limits().maxRequestBytes());
  }

  /** Returns the maximum length of a line in bytes. */
  static int maxLine(int maxRequestBytes) {
    return 2 * maxRequestBytes + ROOM;
  }

  @Override
  public boolean within() {
    return skipping;
  }

  @Override
  public void close() {
    giveBack();
  }

  @Override
  public Operation next(ByteBuf in) {
    while (true) {
      if (!skipping && isHttp(in)) {
        return new HttpRefusal(connection);
      }
      int end = in.indexOf(in.readerIndex() + searched, in.writerIndex(), (byte) '\n');
      if (end < 0) {
        return more(in);
      }
      int length = end - in.readerIndex();
      searched = 0;
      giveBack();
      if (skipping) {
        skipping = false;
        in.skipBytes(length + 1);
      } else if (length > maxLine) {
        in.skipBytes(length + 1);
        return tooLong();
      } else if (blank(in, length)) {
        in.skipBytes(length + 1);
      } else {
        return line(in, length);
      }
    }
  }

  /** Looks only at the beginning of the line, because a long one is skipped. */
  private static boolean isHttp(ByteBuf in) {
    return in.isReadable()
        && in.getByte(in.readerIndex()) != '{'
        && HTTP.matcher(
                in.toString(
                    in.readerIndex(),
                    Math.min(in.readableBytes(), HTTP_START_BYTES),
                    StandardCharsets.US_ASCII))
            .lookingAt();
  }

  /** Ends the connection. Any web page can make a browser send a POST with JSON lines in it. */
  private static final class HttpRefusal extends JsonOperation.Refused {
    HttpRefusal(Connection connection) {
      super(
          connection,
          null,
          "invalid_argument",
          "this port takes JSON lines; send HTTP to the HTTP port",
          0);
    }

    @Override
    boolean last() {
      return true;
    }
  }

  /** Keeps an incomplete line, or skips it and returns an error if it cannot be kept. */
  private Operation more(ByteBuf in) {
    int there = in.readableBytes();
    if (skipping) {
      in.skipBytes(there);
      return null;
    }
    searched = there;
    if (there > maxLine) {
      skipTheRest(in);
      return tooLong();
    }
    if (!reserve(there)) {
      skipTheRest(in);
      return noRoom();
    }
    return null;
  }

  private void skipTheRest(ByteBuf in) {
    giveBack();
    in.skipBytes(in.readableBytes());
    searched = 0;
    skipping = true;
  }

  /**
   * Takes memory for an incomplete line. Takes twice the current length each time, because the
   * length of the whole line is unknown. Returns false if there is no memory.
   */
  private boolean reserve(int bytes) {
    if (bytes <= FREE || bytes <= reserved) {
      return true;
    }
    int wanted = (int) Math.min(maxLine, 2L * bytes);
    if (!connection.budget().admit(wanted - reserved)) {
      return false;
    }
    reserved = wanted;
    return true;
  }

  private void giveBack() {
    connection.budget().shrink(reserved);
    reserved = 0;
  }

  private static boolean blank(ByteBuf in, int length) {
    return in.forEachByte(in.readerIndex(), length, b -> b == ' ' || b == '\t' || b == '\r') < 0;
  }

  private Operation line(ByteBuf in, int length) {
    int held = 2 * length + Operation.OVERHEAD;
    if (!connection.budget().admit(held)) {
      in.skipBytes(length + 1);
      return noRoom();
    }
    var line = in.nioBuffer(in.readerIndex(), length);
    in.skipBytes(length + 1);
    try {
      var request = JsonRequest.parse(line);
      return request.login() == null
          ? new JsonHandler(connection, node, requests, request, length, held)
          : new LoginOperation(connection, requests, request, length, held);
    } catch (JsonRequest.Malformed e) {
      return new JsonOperation.Refused(
          connection, e.id(), "invalid_argument", e.getMessage(), held);
    }
  }

  private Operation tooLong() {
    return new JsonOperation.Refused(
        connection, null, "invalid_argument", "the line has more than " + maxLine + " bytes", 0);
  }

  private Operation noRoom() {
    return new JsonOperation.Refused(
        connection, null, "resource_exhausted", ApiError.TOO_MANY_REQUESTS.text(), 0);
  }
}
