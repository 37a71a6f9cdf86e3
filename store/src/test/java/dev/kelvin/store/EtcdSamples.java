package dev.kelvin.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipInputStream;

/**
 * Files that etcd 3.4.23 and 3.7.3 wrote from made-up data, with the answers of etcdctl. Their
 * users are root:secret, ann:pencil and robot. The logs lack the zeros at their ends.
 */
public final class EtcdSamples {
  private EtcdSamples() {}

  /** Copies a folder of the samples, such as {@code 3.7.3/data-dir}. */
  public static Path unpack(String folder, Path to) throws IOException {
    try (var zip = new ZipInputStream(EtcdSamples.class.getResourceAsStream("/etcd-files.zip"))) {
      for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.getName().startsWith(folder + "/")) {
          var file = to.resolve(entry.getName().substring(folder.length() + 1));
          Files.createDirectories(file.getParent());
          Files.copy(zip, file);
        }
      }
    }
    return to;
  }
}
