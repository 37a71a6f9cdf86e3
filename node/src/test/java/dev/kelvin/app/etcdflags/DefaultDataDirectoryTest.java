package dev.kelvin.app.etcdflags;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class DefaultDataDirectoryTest {
  @Test
  void onlyANewMemberTakesAMountedVolume(@TempDir Path dir) throws IOException {
    var own = dir.resolve("default.etcd");
    var volume = dir.resolve("volume");
    assertEquals(own, DefaultDataDirectory.choose(own, volume));
    Files.createDirectory(volume);
    assertEquals(volume.resolve("data"), DefaultDataDirectory.choose(own, volume));
    Files.createDirectory(own);
    assertEquals(own, DefaultDataDirectory.choose(own, volume));
  }
}
