package dev.kelvin.group;

import dev.kelvin.auth.Principal;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.journal.UndoPinCommand;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.Store;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.JournalPositions;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Standbys;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.NullMarked;

/** Proposes time marks and the expiry of undos' pins on the leader. */
@NullMarked
final class JournalUpkeep {
  static final long PERIOD_MILLIS = 250;

  private final Replica replica;
  private final Store store;
  private Future<?> marking = CompletableFuture.completedFuture(true);
  private Future<?> expiring = marking;

  JournalUpkeep(Replica replica, Store store) {
    this.replica = replica;
    this.store = store;
  }

  void mark() {
    var journal = store.journal();
    expireUndoPins(journal);
    if (!Journals.isOn(journal)
        || Journals.isCopy(journal)
        || !Standbys.isPrimary(journal)
        || !marking.isDone()
        || replica.status().role() != RaftStatus.Role.LEADER) {
      return;
    }
    var marked = journal.getLastMark().getPosition();
    var now = store.historyStatus().getNow();
    boolean due =
        journal.getHoldsCount() > 0
            ? JournalPositions.isBefore(marked, now.getPosition())
            : marked.getRevision() < now.getPosition().getRevision();
    if (due) {
      // The clock is read after the position, so nothing before the position is later than the
      // time.
      marking =
          OwnProposals.propose(
              replica,
              CommandKind.MARK,
              Principal.NOBODY,
              now.toBuilder().setTimeMillis(System.currentTimeMillis()).build());
    }
  }

  private void expireUndoPins(JournalState journal) {
    long nowMillis = System.currentTimeMillis();
    if (expiring.isDone()
        && replica.status().role() == RaftStatus.Role.LEADER
        && journal.getUndoPinsList().stream()
            .anyMatch(pin -> Journals.hasExpired(pin, nowMillis))) {
      var expiry = UndoPinCommand.newBuilder().setExpireMillis(nowMillis).build();
      expiring = OwnProposals.propose(replica, CommandKind.UNDO_PIN, Principal.NOBODY, expiry);
    }
  }
}
