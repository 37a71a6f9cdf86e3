package dev.kelvin.datadir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberFolderTest {
  private static final MemberFolder ETCD = new MemberFolder(true, Optional.empty());
  private static final MemberFolder SERVER = new MemberFolder(false, Optional.empty());

  @TempDir Path dir;

  @Test
  void everyProgramFindsTheDataWhereItIs() throws IOException {
    var folder = dir.resolve("member/kelvin");
    assertEquals(dir, SERVER.choose(dir));
    assertEquals(folder, ETCD.choose(dir));
    Files.createDirectories(folder);
    assertEquals(folder, SERVER.choose(dir));

    Files.createFile(dir.resolve("identity"));
    assertThrows(StartException.class, () -> ETCD.choose(dir));
    // An earlier release has imported the folder, and its manual says that it can go.
    Files.delete(folder);
    assertEquals(dir, ETCD.choose(dir));
    Files.delete(folder.getParent());
    assertEquals(dir, ETCD.choose(dir));
  }

  @Test
  void aFolderWalBesideTheDataDirectoryGetsTheLog() {
    var wal = dir.resolve("wal");
    try (var directory = DataDirectory.open(dir.resolve("data"), Optional.of(wal))) {
      directory.clear(1);
      assertTrue(Files.isDirectory(wal.resolve("kelvin-log-0000000000000001")));
    }
  }

  @Test
  void aWrongFolderForEtcdsLogCanBeCorrected() throws IOException {
    Files.createDirectories(dir.resolve("member/snap"));
    var wrong = Files.createDirectory(dir.resolve("wrong"));
    var right = Files.createDirectory(dir.resolve("right"));
    // The last one names the link itself.
    for (var wal : List.of(wrong, right, dir.resolve("member/wal"))) {
      new MemberFolder(true, Optional.of(wal)).linkWal(dir);
    }
    assertEquals(right, Files.readSymbolicLink(dir.resolve("member/wal")));
  }
}
