package dev.kelvin.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.auth.Principal;
import dev.kelvin.group.OwnProposals;
import dev.kelvin.proto.journal.UndoPin;
import dev.kelvin.proto.journal.UndoPinCommand;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Journals;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pin of an undo that nobody continues ends by itself. */
@NullMarked
class UndoPinExpiryTest {
  private static void take(LocalMember member, long id, long ageMillis) {
    var command = UndoPinCommand.newBuilder();
    command
        .getTakeBuilder()
        .setId(id)
        .setRevision(1)
        .setTimeMillis(System.currentTimeMillis() - ageMillis);
    var refusal =
        OwnProposals.propose(
            member.replica(), CommandKind.UNDO_PIN, Principal.NOBODY, command.build());
    assertEquals(Optional.empty(), refusal.join());
  }

  @Test
  void theLeaderEndsItAlsoInAnIdleCluster(@TempDir Path dir) {
    try (var nodes = new LocalNodes();
        var node = nodes.start(dir, true)) {
      LocalNodes.await(
          "the journal is on",
          () -> node.member().filter(found -> Journals.isOn(found.reader().journal())).isPresent());
      var member = node.member().orElseThrow();
      take(member, 1, 0);
      take(member, 2, Journals.UNDO_PIN_MILLIS - 500);
      LocalNodes.await("a pin has ended", () -> member.reader().journal().getUndoPinsCount() < 2);
      assertEquals(
          List.of(1L),
          member.reader().journal().getUndoPinsList().stream().map(UndoPin::getId).toList());
    }
  }
}
