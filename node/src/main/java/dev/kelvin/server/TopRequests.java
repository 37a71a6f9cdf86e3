package dev.kelvin.server;

import dev.kelvin.lease.LeaseHolders;
import dev.kelvin.proto.care.ActivityResponse;
import dev.kelvin.proto.care.ClientActivity;
import dev.kelvin.proto.care.ClientLoad;
import dev.kelvin.proto.care.OwnerLoad;
import dev.kelvin.proto.console.TopRequest;
import dev.kelvin.proto.console.TopResponse;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Answers;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.store.model.Outcome;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/** Answers {@code kelvin top}: adds up what the members have counted of their clients. */
@NullMarked
public final class TopRequests {
  private static final int ROWS = 30;

  private static final List<ToLongFunction<ClientLoad>> SCORES =
      List.of(
          ClientLoad::getRequestsPerSecond,
          load -> load.getReceivedBytesPerSecond() + load.getSentBytesPerSecond(),
          ClientLoad::getWatches);

  private final Node node;
  private final RequestHandler requests;

  public TopRequests(Node node, RequestHandler requests) {
    this.node = node;
    this.requests = requests;
  }

  public void top(TopRequest request, Exchange exchange) {
    var refusal = requests.admission().admit(exchange, true);
    if (refusal != null) {
      exchange.refuse(refusal);
    } else {
      requests.admission().require(request, exchange, () -> survey(exchange));
    }
  }

  private void survey(Exchange exchange) {
    var members = node.activities();
    Runnable answer = () -> exchange.done(new Outcome.Done(sum(members.join())));
    var _ =
        members.whenCompleteAsync((_, _) -> Answers.guarded(exchange, answer), exchange.executor());
  }

  private TopResponse sum(Map<Long, ActivityResponse> members) {
    var all = members.values().stream().map(ActivityResponse::getActivity).toList();
    var sum =
        ClientActivity.newBuilder()
            .setTotal(
                all.stream()
                    .map(ClientActivity::getTotal)
                    .reduce(ClientLoad.getDefaultInstance(), TopRequests::plus))
            .addAllUsers(busiest(all, ClientActivity::getUsersList))
            .addAllAddresses(busiest(all, ClientActivity::getAddressesList))
            .addAllOwners(costliest(all))
            .addAllLateLeases(
                all.stream()
                    .flatMap(member -> member.getLateLeasesList().stream())
                    .sorted(LeaseHolders.LATEST_FIRST)
                    .limit(ROWS)
                    .toList());
    return TopResponse.newBuilder()
        .setActivity(sum)
        .setPending(!members.values().stream().allMatch(ActivityResponse::hasActivity))
        .addAllMissingMembers(
            node.cluster().members().stream()
                .filter(member -> !members.containsKey(member.id()))
                .map(
                    member ->
                        member.name().isEmpty() ? Long.toHexString(member.id()) : member.name())
                .toList())
        .build();
  }

  private static List<ClientLoad> busiest(
      List<ClientActivity> members, Function<ClientActivity, List<ClientLoad>> list) {
    var sums = new TreeMap<String, ClientLoad>();
    members.stream()
        .flatMap(member -> list.apply(member).stream())
        .forEach(load -> sums.merge(load.getName(), load, TopRequests::plus));
    return SCORES.stream()
        .flatMap(
            score ->
                sums.values().stream()
                    .filter(load -> score.applyAsLong(load) > 0)
                    .sorted(Comparator.comparingLong(score).reversed())
                    .limit(ROWS))
        .distinct()
        .toList();
  }

  private static List<OwnerLoad> costliest(List<ClientActivity> members) {
    var sums = new TreeMap<String, OwnerLoad>();
    members.stream()
        .flatMap(member -> member.getOwnersList().stream())
        .forEach(
            load -> sums.merge(load.getKind() + " " + load.getName(), load, TopRequests::plus));
    return sums.values().stream()
        .sorted(Comparator.comparingLong(OwnerLoad::getWorkMicrosPerSecond).reversed())
        .limit(ROWS)
        .toList();
  }

  private static OwnerLoad plus(OwnerLoad one, OwnerLoad other) {
    return one.toBuilder()
        .setWorkMicrosPerSecond(one.getWorkMicrosPerSecond() + other.getWorkMicrosPerSecond())
        .setWaitMicrosPerSecond(one.getWaitMicrosPerSecond() + other.getWaitMicrosPerSecond())
        .build();
  }

  private static ClientLoad plus(ClientLoad one, ClientLoad other) {
    return one.toBuilder()
        .setRequestsPerSecond(one.getRequestsPerSecond() + other.getRequestsPerSecond())
        .setReceivedBytesPerSecond(
            one.getReceivedBytesPerSecond() + other.getReceivedBytesPerSecond())
        .setSentBytesPerSecond(one.getSentBytesPerSecond() + other.getSentBytesPerSecond())
        .setWatches(one.getWatches() + other.getWatches())
        .build();
  }
}
