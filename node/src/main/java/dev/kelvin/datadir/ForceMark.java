package dev.kelvin.datadir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** The file that says that a member has had {@code --force-new-cluster} since its recovery. */
@NullMarked
public final class ForceMark {
  private static final String FILE = "forced";

  private ForceMark() {}

  public static void note(DataDirectory directory) {
    PrivateFiles.write(
        directory.path(),
        FILE,
        member(directory),
        "the next start with --force-new-cluster can recover the cluster again");
  }

  /** The mark of an earlier member in this directory does not count. */
  public static boolean isSet(DataDirectory directory) {
    return PrivateFiles.read(directory.path(), FILE).filter(member(directory)::equals).isPresent();
  }

  /** For a start without the option. */
  public static void clear(Path directory) {
    var file = directory.resolve(FILE);
    try {
      if (Files.exists(file)) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw StartException.cannot("delete", file, e);
    }
  }

  private static String member(DataDirectory directory) {
    return "%016x".formatted(directory.identity().memberId());
  }
}
