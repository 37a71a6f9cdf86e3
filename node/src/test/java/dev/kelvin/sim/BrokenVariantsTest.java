package dev.kelvin.sim;

import static org.junit.jupiter.api.Assertions.fail;

import java.util.Locale;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulation is worth what it finds: each known mistake must be found, and soon. */
class BrokenVariantsTest {
  enum Variant {
    VOTE_FORGOTTEN_OVER_A_RESTART(BrokenVariants::voteForgotten, 27, 150),
    OLDER_TERM_COMMITTED_BY_COUNTING(BrokenVariants::olderTermCommitted, 10, 300),
    ACKNOWLEDGED_BEFORE_SYNC(BrokenVariants::acknowledgedBeforeSync, 2, 20),
    READ_WITHOUT_CONFIRMED_LEADERSHIP(BrokenVariants::unconfirmedRead, 1, 100),
    READ_JOINS_A_ROUND_UNDER_WAY(BrokenVariants::joinedRead, 4, 150),
    READ_SHORTCUT_WITH_MORE_THAN_THREE_VOTERS(WrongShortcuts::readWithAnySize, 102, 500),
    READ_INDEX_BELOW_WHAT_WAS_ANNOUNCED(WrongShortcuts::readBelowAnnounced, 18, 300),
    SYNC_ANNOUNCED_TOO_EARLY(WrongShortcuts::announcedBeforeSync, 17, 300),
    SECOND_CHANGE_BEFORE_THE_FIRST_COMMITTED(BrokenVariants::changeBesideChange, 6, 100),
    APPLIED_INDEX_APART_FROM_ITS_DATA(BrokenVariants::appliedIndexApart, 1, 20),
    RESTORED_MEMBERS_DIVERGE(
        () -> BrokenVariants.withoutSessions(Rewinds.Kind.SOME_DISKS), 2, 100, "one history: "),
    MEMBER_THAT_HAS_FORGOTTEN_VOTES(
        BrokenVariants::silentWitnesses, 18, 300, "acknowledged write: "),
    FOLLOWER_THAT_WENT_BACK_EXITS(
        () -> BrokenVariants.withoutSessions(Rewinds.Kind.ONE_DISK),
        2,
        100,
        "this member has acknowledged entry");

    private final Supplier<Sabotage> sabotage;
    private final int known;
    private final int seeds;
    private final String finding;

    /**
     * @param known the seed that the test printed last. It is tried first. If a change of the
     *     simulation or of a node has made it useless, the test takes longer.
     * @param seeds how many seeds must be enough
     */
    Variant(Supplier<Sabotage> sabotage, int known, int seeds) {
      this(sabotage, known, seeds, "");
    }

    /**
     * @param finding a part of the violation that counts
     */
    Variant(Supplier<Sabotage> sabotage, int known, int seeds, String finding) {
      this.finding = finding;
      this.sabotage = sabotage;
      this.known = known;
      this.seeds = seeds;
    }
  }

  @ParameterizedTest
  @EnumSource
  void isCaught(Variant variant) {
    for (int i = 0; i <= variant.seeds; i++) {
      int seed = i == 0 ? variant.known : i;
      var result = Simulation.run(seed, variant.sabotage.get(), null);
      // A saboteur that only holds the cluster up has not shown its mistake.
      if (result.violation() != null
          && !result.violation().check().equals("liveness")
          && result.violation().getMessage().contains(variant.finding)) {
        System.out.printf(
            "caught: %s at seed %d by %s%n",
            variant.name().toLowerCase(Locale.ROOT).replace('_', ' '),
            seed,
            result.violation().check());
        return;
      }
    }
    fail(variant + " was not caught in " + variant.seeds + " seeds");
  }
}
