package dev.kelvin.store.command;

import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;

/** Parses the requests that {@link Command}s carry. */
public final class Payloads {
  private Payloads() {}

  /**
   * Keys and values of the result are views of the payload, not copies. Unknown fields are skipped,
   * because their objects would take many times their bytes.
   */
  public static <M extends Message> M parse(Parser<M> parser, ByteString payload)
      throws InvalidProtocolBufferException {
    var in = payload.newCodedInput();
    in.enableAliasing(true);
    var request = DiscardUnknownFieldsParser.wrap(parser).parseFrom(in);
    in.checkLastTagWas(0);
    return request;
  }
}
