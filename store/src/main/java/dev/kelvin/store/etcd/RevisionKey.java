package dev.kelvin.store.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.store.command.ReplayChecks;
import java.nio.ByteBuffer;

/** The key of a change in etcd's bucket {@code key}. Compactions are noted in the same form. */
record RevisionKey(long revision, int sub, boolean deletion) {
  private static final int BYTES = 17;

  static RevisionKey decode(byte[] bytes) throws InvalidProtocolBufferException {
    var key = ByteBuffer.wrap(bytes);
    boolean deletion = bytes.length == BYTES + 1 && bytes[BYTES] == 't';
    if ((bytes.length != BYTES && !deletion)
        || bytes[Long.BYTES] != '_'
        || Long.compareUnsigned(key.getLong(0), ReplayChecks.MAX_REVISION) > 0
        || Long.compareUnsigned(key.getLong(9), Integer.MAX_VALUE) >= 0) {
      throw new InvalidProtocolBufferException("it has no valid revision");
    }
    return new RevisionKey(key.getLong(0), (int) key.getLong(9), deletion);
  }

  byte[] encode() {
    var key =
        ByteBuffer.allocate(BYTES + (deletion ? 1 : 0))
            .putLong(revision)
            .put((byte) '_')
            .putLong(sub);
    return (deletion ? key.put((byte) 't') : key).array();
  }
}
