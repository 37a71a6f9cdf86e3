package dev.kelvin.datadir;

import dev.kelvin.store.StoreInspection;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import org.jspecify.annotations.NullMarked;

/** The file that tells the next start of damage that opening the data would not show. */
@NullMarked
public final class DamageMark {
  static final String FILE = "damaged";

  /** Begins a mark that stands only while a checksum of the store is wrong. */
  private static final String CHECKSUM = "checksum: ";

  private DamageMark() {}

  /**
   * Notes why a node ends, if that is damage.
   *
   * @param all whether to note also damage that a running node would find again before it serves
   *     wrong data
   */
  public static void note(DataDirectory directory, Throwable cause, boolean all) {
    var text =
        switch (cause) {
          case DivergenceException e -> String.valueOf(e.getMessage());
          case StoreException e when all && e.isDamage() -> CHECKSUM + e.getMessage();
          default -> "";
        };
    if (!text.isEmpty()) {
      PrivateFiles.write(
          directory.path(), FILE, text, "the next start does not know of the damage");
    }
  }

  /**
   * @throws StartException if the marked damage is still there
   */
  static void check(DataDirectory directory) {
    var mark = PrivateFiles.read(directory.path(), FILE);
    if (mark.isEmpty()) {
      return;
    }
    if (!mark.get().startsWith(CHECKSUM)) {
      throw StartException.damage(
          "%s says: %s".formatted(directory.path().resolve(FILE), mark.get()));
    }
    DataCheck.open(
        directory.store(),
        () -> FileStoreDirectory.liveDatabase(directory.store()).map(StoreInspection::of));
  }

  /** Lets a node without checks serve the keys that are not damaged. */
  public static void forgetChecksum(DataDirectory directory) {
    if (PrivateFiles.read(directory.path(), FILE).orElse("").startsWith(CHECKSUM)) {
      clear(directory);
    }
  }

  /** Deletes the mark, because the data has passed its check or is gone. */
  public static void clear(DataDirectory directory) {
    var file = directory.path().resolve(FILE);
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw StartException.cannot("delete", file, e);
    }
  }
}
