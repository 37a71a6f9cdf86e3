package dev.kelvin.store.etcd;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.util.List;

/**
 * Identifies the data in a database of etcd. etcd's {@code etcdutl snapshot restore} changes the
 * file, but none of the rows that count here. So all restores of one snapshot have its digest.
 */
public final class EtcdDigest {
  private EtcdDigest() {}

  public static HashCode of(EtcdFile file) throws IOException {
    var digest = Hashing.sha256().newHasher();
    for (var bucket :
        List.of(EtcdFile.KEYS, EtcdFile.LEASES, EtcdFile.AUTH, EtcdFile.USERS, EtcdFile.ROLES)) {
      file.bolt.scan(
          bucket,
          (key, value) -> {
            // --bump-revision adds an empty row, and schedules a compaction.
            if (value.length > 0) {
              add(digest, key);
              add(digest, value);
            }
          });
      digest.putInt(-1);
    }
    add(digest, file.value(EtcdFile.META, EtcdFile.FINISHED_COMPACTION));
    return digest.hash();
  }

  private static void add(Hasher digest, byte[] bytes) {
    digest.putInt(bytes.length).putBytes(bytes);
  }
}
