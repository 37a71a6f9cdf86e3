package dev.kelvin.operator.report;

import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.crd.KvClusterStatus.MemberStatus;
import dev.kelvin.operator.decide.Condition;
import dev.kelvin.operator.decide.OtherHistories;
import dev.kelvin.operator.facts.Facts;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The events about members whose volumes went back in time, one for each member and folder. */
@NullMarked
public final class MemberStories {
  private MemberStories() {}

  /** Returns the events about what the status before a round did not say yet. */
  public static List<Story> of(KvClusterStatus before, KvClusterStatus after, Facts facts) {
    var abstentions =
        abstaining(after)
            .filter(member -> abstaining(before).noneMatch(m -> m.id().equals(member.id())))
            .map(
                member ->
                    new Story(
                        "MemberAbstains",
                        "%s neither votes nor answers clients until it has caught up (%s)"
                            .formatted(member.pod(), member.abstention()),
                        true));
    var histories =
        OtherHistories.of(facts).stream()
            .filter(history -> !isKnownRisk(before, history))
            .map(
                history ->
                    new Story(OtherHistories.REASON, OtherHistories.withAdvice(history), true));
    return Stream.concat(abstentions, histories).toList();
  }

  private static Stream<MemberStatus> abstaining(KvClusterStatus status) {
    return Stream.ofNullable(status.members())
        .flatMap(List::stream)
        .filter(member -> member.abstention() != null);
  }

  private static boolean isKnownRisk(KvClusterStatus status, String text) {
    return Stream.ofNullable(status.conditions())
        .flatMap(List::stream)
        .filter(condition -> condition.getType().equals(Condition.Type.AT_RISK.word()))
        .anyMatch(condition -> condition.getMessage().contains(text));
  }
}
