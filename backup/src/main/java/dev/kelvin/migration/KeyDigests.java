package dev.kelvin.migration;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.etcd.EtcdFile;
import dev.kelvin.text.Bytes;
import io.netty.util.collection.LongObjectHashMap;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** The current keys of a snapshot, in some 60 bytes of memory for each. */
final class KeyDigests {
  private static final HashFunction HASH = Hashing.farmHashFingerprint64();

  private final LongObjectHashMap<Long> digests = new LongObjectHashMap<>();
  private final LongObjectHashMap<Long> leases = new LongObjectHashMap<>();
  final long revision;

  KeyDigests(EtcdFile file) throws IOException {
    revision =
        file.versions(
            (key, version) -> {
              if (version.lease() == 0) {
                leases.remove(name(key));
              } else {
                leases.put(name(key), Long.valueOf(version.lease()));
              }
              if (version.deleted()) {
                digests.remove(name(key));
              } else {
                digests.put(name(key), digest(version.toKeyValue(key)));
              }
            });
  }

  /** Returns a new set of the leases that these keys name. */
  Set<Long> leases() {
    return new HashSet<>(leases.values());
  }

  static long name(ByteString key) {
    return HASH.hashBytes(key.toByteArray()).asLong();
  }

  private static Long digest(KeyValue kv) {
    return HASH.hashBytes(kv.toByteArray()).asLong();
  }

  /** Compares values, revisions, versions and leases. Returns the number of keys. */
  long compare(Target target) {
    var keys = new AtomicLong();
    target.keys(
        revision,
        kv -> {
          if (!digest(kv).equals(digests.get(name(kv.getKey())))) {
            throw difference("the key " + Bytes.readable(kv.getKey()) + " is not the same");
          }
          keys.incrementAndGet();
        });
    if (keys.get() != digests.size()) {
      throw difference("they have %d and %d keys".formatted(digests.size(), keys.get()));
    }
    return keys.get();
  }

  private FailedException difference(String what) {
    return new FailedException(
        Exit.FAILURE,
        "etcd and Kelvin differ at revision %d: %s. Check that the members of etcd agree, and migrate into a new cluster"
            .formatted(revision, what));
  }
}
