package dev.kelvin.app.etcdflags;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Where a member with etcd's flags keeps its data if nobody says so. */
@NullMarked
final class DefaultDataDirectory {
  /** Files for Bitnami's image mount their volume here, and name no data directory. */
  static final Path BITNAMI_VOLUME = Path.of("/bitnami/etcd");

  private DefaultDataDirectory() {}

  /** Outside of a volume, the data would go with the container. Data that exist stay in use. */
  static Path choose(Path ofEtcd, Path volume) {
    return Files.isDirectory(volume) && !Files.exists(ofEtcd) ? volume.resolve("data") : ofEtcd;
  }
}
