package dev.kelvin.datadir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdLockoutTest {
  @TempDir Path dir;

  private Path database() throws IOException {
    return Files.writeString(
        Files.createDirectories(dir.resolve("member/snap")).resolve("db"), "old");
  }

  /** A backup sidecar deletes a directory unless it cannot tell whether the folder exists. */
  private void assertLockedOut() {
    var snap = dir.resolve("member/snap");
    assertFalse(Files.exists(snap) || Files.notExists(snap));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "member/kelvin"})
  void theDatabaseMovesAsideAndBack(String place) throws IOException {
    var data = Files.createDirectories(dir.resolve(place));
    var database = database();
    EtcdLockout.impose(data);
    assertLockedOut();
    // As after a crash between the two steps.
    Files.delete(dir.resolve("member/snap"));
    EtcdLockout.impose(data);
    assertLockedOut();

    assertEquals(data, EtcdLockout.lift(dir));
    assertEquals("old", Files.readString(database));
    assertThrows(StartException.class, () -> EtcdLockout.lift(dir));
  }

  @Test
  void theFileOfAnEarlierReleaseIsReplaced() throws IOException {
    var data = Files.createDirectories(dir.resolve("member/kelvin"));
    Files.createFile(dir.resolve("member/snap"));
    EtcdLockout.impose(data);
    assertLockedOut();
    assertEquals(Optional.empty(), EtcdDirectory.toImport(dir, data));
    assertThrows(StartException.class, () -> EtcdLockout.lift(dir));
    assertLockedOut();
  }

  @Test
  void aDatabaseThatIsPutBackIsNotIgnored() throws IOException {
    var data = dir.resolve("member/kelvin");
    database();
    EtcdDirectory.beginImport(dir, data);
    EtcdDirectory.checkMember(dir, data);
    EtcdLockout.impose(data);
    Files.delete(dir.resolve("member/snap"));
    database();
    var refusal = assertThrows(StartException.class, () -> EtcdDirectory.checkMember(dir, data));
    assertTrue(refusal.getMessage().contains("has not imported"), refusal::getMessage);
  }
}
