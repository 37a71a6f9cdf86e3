package dev.kelvin.store.apply;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.journal.UndoPin;
import dev.kelvin.proto.journal.UndoPinCommand;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Standbys;
import dev.kelvin.store.read.Ranges;
import dev.kelvin.store.scan.Source;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The pins of undos, which keep the garbage collector from the revisions that they read. */
@NullMarked
final class UndoPinBatch {
  /** They are a part of the row that each write of the store repeats. */
  private static final int MAX_PINS = 32;

  private static final int MAX_PINS_OF_OWNER = 8;

  private final JournalState.Builder state;

  UndoPinBatch(JournalState.Builder state) {
    this.state = state;
  }

  Outcome run(UndoPinCommand command, Source store) {
    switch (command.getRequestCase()) {
      case TAKE -> {
        var pin = command.getTake();
        var refusal = refusal(pin, store);
        if (refusal != null) {
          return new Outcome.Failed(refusal);
        }
        drop(other -> other.getId() == pin.getId());
        state.addUndoPins(pin);
      }
      case RELEASE -> drop(pin -> pin.getId() == command.getRelease());
      case EXPIRE_MILLIS -> drop(pin -> Journals.hasExpired(pin, command.getExpireMillis()));
      case REQUEST_NOT_SET -> {
        return new Outcome.Failed(ApiError.MALFORMED);
      }
    }
    return new Outcome.Done(command);
  }

  private @Nullable ApiError refusal(UndoPin pin, Source store) {
    if (!Journals.isOn(state)) {
      return ApiError.OLD_FORMAT;
    }
    var refusal = Journals.isCopy(state) ? ApiError.MIGRATING : Standbys.refusal(state);
    var pins = state.getUndoPinsList();
    boolean renews =
        pins.stream()
            .anyMatch(old -> old.getId() == pin.getId() && old.getRevision() <= pin.getRevision());
    if (refusal != null || renews) {
      return refusal;
    }
    long owned = pins.stream().filter(other -> other.getOwner() == pin.getOwner()).count();
    if (pins.size() >= MAX_PINS || owned >= MAX_PINS_OF_OWNER) {
      return ApiError.failedPrecondition(
          ("a cluster runs at most %d undos and imports at once, and %d of one user or tenant;"
                  + " finish one, or wait %d minutes for a stopped one to expire")
              .formatted(MAX_PINS, MAX_PINS_OF_OWNER, Journals.UNDO_PIN_MILLIS / 60_000));
    }
    return pin.getRevision() < 1 ? ApiError.MALFORMED : Ranges.refusal(store, pin.getRevision());
  }

  private void drop(Predicate<UndoPin> ended) {
    var kept = state.getUndoPinsList().stream().filter(ended.negate()).toList();
    state.clearUndoPins().addAllUndoPins(kept);
  }
}
