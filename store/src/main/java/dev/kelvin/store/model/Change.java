package dev.kelvin.store.model;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.mvccpb.KeyValue;

/**
 * One change of one key, as watchers get it.
 *
 * @param kv the new version of the key; for a deletion, only the key and the revision
 * @param sub order of the change within its revision, from 0
 * @param previousMod revision of the key's previous version; 0 if the key did not exist
 * @param previousSub order of that version within its revision
 */
public record Change(KeyValue kv, boolean deletion, int sub, long previousMod, int previousSub) {
  /** The revision of the change. All changes of one request have the same revision. */
  public long revision() {
    return kv.getModRevision();
  }

  /**
   * Returns a copy of this change with its own key and value, which share no memory with a log
   * entry.
   */
  public Change withOwnBytes() {
    var own =
        kv.toBuilder()
            .setKey(ByteString.copyFrom(kv.getKey().asReadOnlyByteBuffer()))
            .setValue(ByteString.copyFrom(kv.getValue().asReadOnlyByteBuffer()))
            .build();
    return new Change(own, deletion, sub, previousMod, previousSub);
  }
}
