package dev.kelvin.bench.client;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Counts the keys in the answer to a range. Their objects would cost more than a member's work. */
final class KeyCount implements MethodDescriptor.Marshaller<Integer> {
  static final MethodDescriptor<RangeRequest, Integer> RANGE =
      KVGrpc.getRangeMethod().toBuilder(
              KVGrpc.getRangeMethod().getRequestMarshaller(), new KeyCount())
          .build();

  @Override
  public Integer parse(InputStream response) {
    var fields = CodedInputStream.newInstance(response);
    int keys = 0;
    try {
      for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
        keys += WireFormat.getTagFieldNumber(tag) == RangeResponse.KVS_FIELD_NUMBER ? 1 : 0;
        fields.skipField(tag);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return keys;
  }

  @Override
  public InputStream stream(Integer keys) {
    throw new UnsupportedOperationException("a client sends no answers");
  }
}
