package dev.kelvin.bench.load;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import org.jspecify.annotations.NullMarked;

/** The numbered objects of one kind of Kubernetes, spread over namespaces. */
@NullMarked
public record Resource(String name, int valueBytes, Values values) {
  private static final int NAMESPACES = 1000;

  public PutRequest.Builder put(int number) {
    var key = "/registry/" + name + "/ns-" + number % NAMESPACES + "/object-" + number;
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(values.next(valueBytes));
  }

  public RangeRequest.Builder all() {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("/registry/" + name + "/"))
        .setRangeEnd(ByteString.copyFromUtf8("/registry/" + name + "0"));
  }
}
