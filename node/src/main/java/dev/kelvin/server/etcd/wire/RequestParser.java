package dev.kelvin.server.etcd.wire;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.store.command.Payloads;

/**
 * Parses the requests of clients, and drops the fields that this release does not know. Protobuf
 * would keep them as objects that take many times their bytes.
 */
public final class RequestParser {
  /** Takes a request together with its bytes for the log. */
  public interface WriteHandler<M> {
    void handle(M request, byte[] payload, Exchange exchange);
  }

  private RequestParser() {}

  public static <M extends Message> M parse(Parser<M> parser, byte[] bytes)
      throws InvalidProtocolBufferException {
    return DiscardUnknownFieldsParser.wrap(parser).parseFrom(bytes);
  }

  /**
   * Parses a write and passes it on. The log gets the bytes that arrived, unless the parsed request
   * has another length. So the log is spared the fields that were dropped.
   */
  public static <M extends Message> void parseWrite(
      Parser<M> parser, byte[] bytes, Exchange exchange, WriteHandler<M> handler)
      throws InvalidProtocolBufferException {
    var request = Payloads.parse(parser, UnsafeByteOperations.unsafeWrap(bytes));
    var payload = bytes;
    if (request.getSerializedSize() != bytes.length) {
      payload = request.toByteArray();
      request = Payloads.parse(parser, UnsafeByteOperations.unsafeWrap(payload));
    }
    handler.handle(request, payload, exchange);
  }
}
