package dev.kelvin.amnesia;

import dev.kelvin.proto.amnesia.Abstention;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Whether a member takes part in its cluster, and if not, what it waits for.
 *
 * @param abstention why it does not vote; empty if it does
 * @param rival a member with another history, while this one has no quorum; 0 for none
 * @param abstaining the other voters that abstain, while the cluster waits for absent ones
 * @param absent the voters that it does not hear, while there is no quorum without them
 */
@NullMarked
public record Standing(
    Optional<Abstention> abstention, long rival, List<Long> abstaining, List<Long> absent) {
  public static final Standing ORDINARY = new Standing(Optional.empty(), 0, List.of(), List.of());

  public boolean answersClients() {
    return abstention.isEmpty() && rival == 0;
  }

  /** Whether the member has set its data aside, and passes through the past of its cluster. */
  public boolean isRefilled() {
    return abstention.filter(own -> own.getCause() == Abstention.Cause.OTHER_HISTORY).isPresent();
  }

  /** Returns one sentence for people; empty for {@link #ORDINARY}. */
  public String text(LongFunction<String> names) {
    if (equals(ORDINARY)) {
      return "";
    }
    var next =
        absent.isEmpty()
            ? "it neither votes nor answers clients until it has caught up"
            : "the cluster waits for %s, which may have later writes"
                .formatted(list(absent, names));
    return cause(names) + "; " + next;
  }

  private String cause(LongFunction<String> names) {
    if (rival != 0) {
      return "this member and %s have different histories".formatted(names.apply(rival));
    }
    return abstention
        .map(
            own ->
                switch (own.getCause()) {
                  case LOG_SHORTENED -> "this member's log has lost its end";
                  case OTHER_HISTORY -> "this member has set another history aside";
                  case WENT_BACK, UNRECOGNIZED ->
                      "this member's disk has gone back in time, as %s has noticed"
                          .formatted(names.apply(own.getWitness()));
                })
        .orElseGet(() -> "restored disks keep %s from voting".formatted(list(abstaining, names)));
  }

  private static String list(List<Long> members, LongFunction<String> names) {
    return members.stream().map(names::apply).collect(Collectors.joining(" and "));
  }
}
