package dev.kelvin.store.command;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * A put with a time to live. One log entry contains the put and the grant of a lease for this key
 * only. The lease ends when any client puts or deletes the key. Its time to live can be shorter
 * than an election, because nobody is expected to renew it.
 *
 * <p>Format: seconds (8 bytes, big-endian), then the put request.
 *
 * @param seconds time to live, at least 1
 * @param put request with the ID of the new lease, which the server chooses; it must not ignore
 *     value or lease, and its response has no previous value
 */
public record PutWithTtl(long seconds, PutRequest put) {
  private static final int HEADER = 8;

  public byte[] encode() {
    int size = put.getSerializedSize();
    var bytes = ByteBuffer.allocate(HEADER + size).putLong(seconds).array();
    var out = CodedOutputStream.newInstance(bytes, HEADER, size);
    try {
      put.writeTo(out);
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes;
  }

  /** Key and value of the result share the memory of the payload. */
  public static PutWithTtl decode(ByteString payload) throws InvalidProtocolBufferException {
    if (payload.size() < HEADER) {
      throw new InvalidProtocolBufferException("shorter than its header");
    }
    var put = Payloads.parse(PutRequest.parser(), payload.substring(HEADER));
    return new PutWithTtl(payload.asReadOnlyByteBuffer().getLong(), put);
  }

  public boolean valid() {
    return seconds > 0 && put.getLease() != 0 && !put.getIgnoreLease() && !put.getIgnoreValue();
  }
}
