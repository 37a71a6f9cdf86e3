package dev.kelvin.store.command;

import dev.kelvin.auth.AuthState;
import dev.kelvin.raft.EntrySource;
import dev.kelvin.store.model.Position;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Users that are in the log and not yet in the store. After a crash, a node may not know that the
 * cluster has acknowledged them. They count until a leader has decided about their entry.
 */
@NullMarked
public record LoggedUsers(AuthState users, Position position) {
  private static final long BATCH_BYTES = 1 << 20;

  /** Returns the last state in the log that needs logins; empty if the store has it already. */
  public static Optional<LoggedUsers> find(EntrySource log, Position applied, AuthState stored) {
    Optional<LoggedUsers> found = Optional.empty();
    var users = stored;
    long next = applied.index() + 1;
    while (next <= log.lastIndex()) {
      var entries = log.entries(next, log.lastIndex() + 1, BATCH_BYTES);
      for (var entry : entries) {
        var change = AuthEntry.of(entry);
        if (change.isPresent()) {
          users = change.get().applyTo(users);
          if (users.enabled()) {
            found = Optional.of(new LoggedUsers(users, new Position(entry.index(), entry.term())));
          }
        }
      }
      next += entries.size();
    }
    return found;
  }

  /** An entry of a later term before this position shows that a leader has replaced this one. */
  public boolean isAheadOf(Position applied) {
    return applied.index() < position.index() && applied.term() <= position.term();
  }
}
