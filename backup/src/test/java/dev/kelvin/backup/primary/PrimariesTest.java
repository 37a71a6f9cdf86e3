package dev.kelvin.backup.primary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.proto.standby.PrimaryRecord;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the {@link Simulation}. A failure prints its seed, and all that has happened. */
@NullMarked
class PrimariesTest {
  private static final long FIRST_SEED = Long.getLong("kelvin.primaries.seed", 0);
  private static final int SEEDS = Integer.getInteger("kelvin.primaries.seeds", 2500);

  /** A virtual thread hands over to another one faster than a platform thread does. */
  private static <T> T onVirtualThread(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, Thread::startVirtualThread).join();
  }

  /** Returns the first failure that has the given words. */
  private static Optional<String> find(
      Mistake mistake, String words, int seeds, Consumer<List<String>> logs) {
    return onVirtualThread(
        () -> {
          for (long seed = FIRST_SEED; seed < FIRST_SEED + seeds; seed++) {
            try {
              logs.accept(new Simulation(seed, mistake).run());
            } catch (AssertionError e) {
              if (String.valueOf(e.getMessage()).contains(words)) {
                return Optional.of("-Dkelvin.primaries.seed=" + seed + ": " + e.getMessage());
              }
            }
          }
          return Optional.empty();
        });
  }

  @Test
  void thereIsOnePrimaryWhateverPeopleDo() {
    var unseen =
        EnumSet.complementOf(
            EnumSet.of(PrimaryRecord.Cause.FIRST, PrimaryRecord.Cause.UNRECOGNIZED));
    find(
            Mistake.NONE,
            "",
            SEEDS,
            log ->
                unseen.removeIf(
                    cause -> log.stream().anyMatch(line -> line.contains(cause.name() + "\""))))
        .ifPresent(Assertions::fail);
    assertEquals(Set.of(), unseen, "no run has written such a record");
  }

  @Test
  void aSeedGivesTheSameRun() {
    Supplier<List<String>> run = () -> new Simulation(2, Mistake.NONE).run();
    assertEquals(onVirtualThread(run), onVirtualThread(run));
  }

  @ParameterizedTest
  @CsvSource({
    "PROMOTION_THROUGH_A_COPY, two clusters take writes",
    "FAILOVER_THROUGH_A_COPY, two clusters take writes",
    "HOME_BY_NAME, two clusters take writes",
    "READ_FROM_THE_FIRST, primaries of",
    "RESTORE_OPENS, two clusters take writes",
    "ONLY_KEYS_ARE_NAMED, without naming it",
    "IMPATIENT_FAILOVER, leaves changes in the backup",
    "CLAIM_BY_LISTING, two clusters take writes",
    "STORED_BY_POSITION, told that the backup has its changes"
  })
  void itFindsAMistake(Mistake mistake, String finding) {
    assertTrue(find(mistake, finding, 10_000, _ -> {}).isPresent());
  }
}
