package dev.kelvin.api.etcd;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import dev.kelvin.api.Exchange;

/**
 * Parses the requests of clients, and drops the fields that this release does not know. Protobuf
 * would keep them as objects that take many times their bytes.
 */
final class RequestParser {
  /** Takes a request together with its bytes for the log. */
  interface WriteHandler<M> {
    void handle(M request, byte[] payload, Exchange exchange);
  }

  private RequestParser() {}

  static <M extends Message> M parse(Parser<M> parser, byte[] bytes)
      throws InvalidProtocolBufferException {
    return parse(parser, CodedInputStream.newInstance(bytes));
  }

  /**
   * Parses a write and passes it on. The log gets the bytes that arrived, unless something was
   * dropped: every member would parse that again.
   */
  static <M extends Message> void parseWrite(
      Parser<M> parser, byte[] bytes, Exchange exchange, WriteHandler<M> handler)
      throws InvalidProtocolBufferException {
    var request = view(parser, bytes);
    var payload = bytes;
    if (request.getSerializedSize() != bytes.length) {
      payload = request.toByteArray();
      request = view(parser, payload);
    }
    handler.handle(request, payload, exchange);
  }

  /** Keys and values are views of the bytes, so that a large value is not held twice. */
  private static <M extends Message> M view(Parser<M> parser, byte[] bytes)
      throws InvalidProtocolBufferException {
    var in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
    in.enableAliasing(true);
    return parse(parser, in);
  }

  private static <M extends Message> M parse(Parser<M> parser, CodedInputStream in)
      throws InvalidProtocolBufferException {
    var request = DiscardUnknownFieldsParser.wrap(parser).parseFrom(in);
    in.checkLastTagWas(0);
    return request;
  }
}
