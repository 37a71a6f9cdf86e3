package dev.kelvin.datadir;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * The secret that the members of a cluster share. It travels in the log and is kept beside the
 * store, so no snapshot has it. A member uses one of its own until the leader's arrives.
 */
@NullMarked
public final class ClusterSecret {
  private static final String FILE = "secret";

  private final Path directory;
  private final String prefix;
  private volatile ByteString value;
  private boolean saved;

  /** A recovered cluster has another ID, and so gets another secret. */
  public ClusterSecret(DataDirectory data, long clusterId) {
    directory = data.path();
    prefix = "%016x ".formatted(clusterId);
    var stored =
        PrivateFiles.read(directory, FILE).filter(text -> text.matches(prefix + "\\p{XDigit}{64}"));
    saved = stored.isPresent();
    value =
        ByteString.copyFromUtf8(
            stored.map(text -> text.substring(prefix.length())).orElseGet(Ids::secret));
  }

  public ByteString value() {
    return value;
  }

  /** Takes a secret from the log. Only for the thread that applies it. */
  public void accept(ByteString next) {
    if (!saved || !next.equals(value)) {
      value = next;
      saved = true;
      PrivateFiles.write(
          directory,
          FILE,
          prefix + next.toStringUtf8(),
          "clients may have to log in again after a restart");
    }
  }
}
