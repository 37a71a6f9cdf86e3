package dev.kelvin.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.store.Feed;

/** Writes objects in protobuf, as an API server does. */
final class KubernetesValues {
  private KubernetesValues() {}

  /**
   * @param kind ConfigMap or Secret
   * @param color the only entry of its data
   */
  static PutRequest put(String key, String kind, String color) {
    var object = field(1, field(1, Feed.bytes("web"))).concat(field(2, pair("color", color)));
    var value = Feed.bytes("k8s\0").concat(field(1, pair("v1", kind))).concat(field(2, object));
    return PutRequest.newBuilder().setKey(Feed.bytes(key)).setValue(value).build();
  }

  private static ByteString pair(String first, String second) {
    return field(1, Feed.bytes(first)).concat(field(2, Feed.bytes(second)));
  }

  private static ByteString field(int number, ByteString bytes) {
    var field = UnknownFieldSet.Field.newBuilder().addLengthDelimited(bytes).build();
    return UnknownFieldSet.newBuilder().addField(number, field).build().toByteString();
  }
}
