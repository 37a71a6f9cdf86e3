package dev.kelvin.store.rocks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.rocksdb.util.Environment;

/**
 * Provides RocksDB's native library as a file. If the library is on {@code java.library.path},
 * RocksDB does not unpack it into a temporary file at every start. A killed process would leave
 * this file behind, and a read-only system has no place for it.
 */
public final class NativeLibrary {
  private static final String ROCKSDB = "rocksdb";

  private NativeLibrary() {}

  /**
   * Writes this platform's library into {@code directory}, under the name by which Java finds it.
   * Installed packages and images have it there already, and not in RocksDB's jar.
   */
  public static void unpack(Path directory) throws IOException {
    var resource = Environment.getJniLibraryFileName(ROCKSDB);
    var file = directory.resolve(System.mapLibraryName(Environment.getSharedLibraryName(ROCKSDB)));
    try (var library = NativeLibrary.class.getClassLoader().getResourceAsStream(resource)) {
      if (library != null) {
        Files.copy(library, file, StandardCopyOption.REPLACE_EXISTING);
      } else if (Files.notExists(file)) {
        throw new IOException("no RocksDB for this platform: " + resource);
      }
    }
  }
}
