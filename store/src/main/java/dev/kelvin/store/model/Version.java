package dev.kelvin.store.model;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.mvccpb.KeyValue;

/**
 * One version of a key.
 *
 * @param mod revision that wrote this version
 * @param sub order of the change within that revision, from 0
 * @param create revision that created the key
 * @param version number of puts since then, from 1; 0 for a tombstone
 * @param lease ID of the attached lease, or 0
 * @param value null if it was not read
 * @param valueBytes length of the value, which can be known although it was not read; -1 if not
 */
public record Version(
    long mod, int sub, long create, long version, long lease, ByteString value, int valueBytes) {
  public Version(long mod, int sub, long create, long version, long lease, ByteString value) {
    this(mod, sub, create, version, lease, value, value == null ? -1 : value.size());
  }

  public static Version tombstone(long mod, int sub) {
    return new Version(mod, sub, 0, 0, 0, ByteString.EMPTY);
  }

  public Version with(ByteString read) {
    return new Version(mod, sub, create, version, lease, read);
  }

  public boolean deleted() {
    return version == 0;
  }

  /** Converts to the API's type. The value is left out if it was not read. */
  public KeyValue toKeyValue(ByteString key) {
    var kv =
        KeyValue.newBuilder()
            .setKey(key)
            .setCreateRevision(create)
            .setModRevision(mod)
            .setVersion(version)
            .setLease(lease);
    if (value != null) {
      kv.setValue(value);
    }
    return kv.build();
  }
}
