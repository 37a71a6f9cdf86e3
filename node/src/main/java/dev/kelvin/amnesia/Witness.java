package dev.kelvin.amnesia;

import dev.kelvin.proto.amnesia.Abstention;
import dev.kelvin.proto.amnesia.Watermark;
import dev.kelvin.proto.amnesia.WitnessRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a member remembers of its own runs and of the other members, and when that is to be saved.
 * It tells others of a run only what is saved, so that a crash never looks like amnesia.
 */
@NullMarked
final class Witness {
  /** With these limits a record fits into its slot. */
  private static final int MAX_RUNS = 128;

  private static final int MAX_SEEN = 64;

  /** No lost future had this many starts, so what anybody has seen of one counts as settled. */
  private static final long RUNS_OF_A_LOST_FUTURE = 1 << 20;

  /** An idle member saves after so many intervals, so that it outdates each copy of its disk. */
  private static final int IDLE_INTERVALS = 10;

  private final RandomGenerator random;
  private final int intervalTicks;
  private final List<Watermark> earlierRuns = new ArrayList<>();
  private final Map<Long, Watermark> seen;
  private @Nullable Abstention abstention;

  /** The current run, with the number of its saves that are durable. */
  private Watermark run;

  /** The highest run of this member that it or a witness knows. */
  private long highestRun;

  private boolean readmitting;
  private boolean changed;
  private boolean urgent = true;
  private long savedTick;

  /** The record that is being saved. */
  private @Nullable WitnessRecord saving;

  /**
   * @param found the hard state and the last entry that this start has found
   * @param intervalTicks how long a change may stay unsaved
   */
  Witness(WitnessRecord stored, Watermark found, int intervalTicks, RandomGenerator random) {
    this.random = random;
    this.intervalTicks = intervalTicks;
    seen = new TreeMap<>(stored.getSeenMap());
    abstention = stored.hasAbstention() ? stored.getAbstention() : null;
    var runs = stored.getRunsList();
    if (!runs.isEmpty()) {
      var ended = identified(found, runs.getLast());
      earlierRuns.addAll(runs.subList(runs.size() < MAX_RUNS ? 0 : 1, runs.size() - 1));
      earlierRuns.add(ended);
      highestRun = ended.getRun();
      if (!Watermarks.covers(ended, runs.getLast())) {
        abstain(Abstention.Cause.LOG_SHORTENED, 0);
      }
    }
    run = newRun(highestRun + 1);
  }

  private static Watermark identified(Watermark state, Watermark run) {
    return state.toBuilder()
        .setRun(run.getRun())
        .setRunId(run.getRunId())
        .setSaves(run.getSaves())
        .build();
  }

  private Watermark newRun(long number) {
    highestRun = number;
    return Watermark.newBuilder().setRun(number).setRunId(random.nextLong()).build();
  }

  /**
   * Whether a witness has seen this member further than its disk was.
   *
   * @param now the hard state and the last entry of the current run. A machine that is set back
   *     with its memory goes back within a run.
   */
  boolean contradicts(Watermark claim, Watermark now) {
    highestRun = Math.max(highestRun, claim.getRun());
    var runs = new ArrayList<>(earlierRuns);
    runs.add(identified(now, run));
    return claim.getRun() >= runs.getFirst().getRun()
        && runs.stream()
            .noneMatch(own -> own.getRunId() == claim.getRunId() && Watermarks.covers(own, claim));
  }

  Optional<Abstention> abstention() {
    return Optional.ofNullable(abstention);
  }

  /** Does nothing if this member abstains already. */
  void abstain(Abstention.Cause cause, long witness) {
    if (abstention == null) {
      abstention =
          Abstention.newBuilder()
              .setId(random.nextLong())
              .setCause(cause)
              .setWitness(witness)
              .build();
      urgent = true;
    }
  }

  /** Ends the abstention with the next save. A new run begins, which no witness can contradict. */
  void readmit() {
    if (!readmitting && saving == null) {
      readmitting = true;
      earlierRuns.clear();
      run = newRun(highestRun + RUNS_OF_A_LOST_FUTURE);
      urgent = true;
    }
  }

  /** Returns what this member may tell of itself. */
  Optional<Watermark> own(Watermark durable) {
    return run.getSaves() == 0 || abstention != null
        ? Optional.empty()
        : Optional.of(identified(durable, run));
  }

  Optional<Watermark> seen(long member) {
    return Optional.ofNullable(seen.get(member));
  }

  /** Notes what a member has told of itself. It has checked what was noted before. */
  void see(long member, Watermark told) {
    var before = seen.get(member);
    if (before != null && before.getRunId() == told.getRunId()) {
      raise(member, told);
    } else if (before != null || seen.size() < MAX_SEEN) {
      seen.put(member, told);
      changed = true;
    }
  }

  /** Adds to what was noted of a member's current run. */
  void raise(long member, Watermark shown) {
    var before = seen.get(member);
    if (before != null) {
      // Otherwise the saves of two idle members would cause each other.
      changed |= !Watermarks.covers(before, shown.toBuilder().clearSaves().build());
      seen.put(member, Watermarks.raise(before, shown));
    }
  }

  void forgetUnless(LongPredicate isKept) {
    seen.keySet().removeIf(member -> !isKept.test(member));
  }

  /** Returns the record to save now, if one is due. {@link #saved} must follow. */
  Optional<WitnessRecord> due(long now, Watermark durable) {
    boolean due =
        urgent || now - savedTick >= (changed ? 1 : IDLE_INTERVALS) * (long) intervalTicks;
    if (!due || saving != null) {
      return Optional.empty();
    }
    urgent = false;
    changed = false;
    savedTick = now;
    saving = record(durable);
    return Optional.of(saving);
  }

  WitnessRecord record(Watermark durable) {
    var record =
        WitnessRecord.newBuilder()
            .addAllRuns(earlierRuns)
            .addRuns(identified(durable, run).toBuilder().setSaves(run.getSaves() + 1))
            .putAllSeen(seen);
    if (abstention != null && !readmitting) {
      record.setAbstention(abstention);
    }
    return record.build();
  }

  void saved(boolean success) {
    if (success) {
      run = run.toBuilder().setSaves(run.getSaves() + 1).build();
      if (readmitting) {
        readmitting = false;
        abstention = null;
      }
    }
    changed |= !success;
    saving = null;
  }
}
