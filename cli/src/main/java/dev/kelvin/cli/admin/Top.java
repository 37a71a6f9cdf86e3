package dev.kelvin.cli.admin;

import dev.kelvin.cli.keys.Authors;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.output.Table;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.commandline.Given;
import dev.kelvin.proto.care.ClientLoad;
import dev.kelvin.proto.care.LateLease;
import dev.kelvin.proto.care.OwnerLoad;
import dev.kelvin.proto.console.TopRequest;
import dev.kelvin.proto.console.TopResponse;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/** The command {@code top}. */
@NullMarked
public final class Top {
  private static final Method<TopRequest, TopResponse> TOP =
      new Method<>("/kelvin.console.v1.Console/Top", TopResponse.parser(), true, false);
  private static final int ROWS = 30;

  /** Members have figures after two seconds. One that has none after this time is left out. */
  private static final Duration PATIENCE = Duration.ofSeconds(6);

  private Top() {}

  public static int run(Given given, Session session) throws IOException {
    ToLongFunction<ClientLoad> score =
        switch (given.text("--sort-by")) {
          case "bytes" -> load -> load.getReceivedBytesPerSecond() + load.getSentBytesPerSecond();
          case "watches" -> ClientLoad::getWatches;
          default -> ClientLoad::getRequestsPerSecond;
        };
    var response = measure(session);
    var activity = response.getActivity();
    var users = busiest(activity.getUsersList(), score);
    var addresses = busiest(activity.getAddressesList(), score);
    if (session.json()) {
      session.println(
          new Json()
              .object("total", json -> figures(json, activity.getTotal()))
              .objects("users", users, Top::json)
              .objects("addresses", addresses, Top::json)
              .objects("owners", activity.getOwnersList(), Top::json)
              .objects("late_leases", activity.getLateLeasesList(), Top::json)
              .strings("missing_members", response.getMissingMembersList())
              .toString());
    } else {
      var table = table("USER", users);
      row(table, activity.getTotal(), "(total)");
      session.print(
          table + "\n" + table("ADDRESS", addresses) + "\n" + table(activity.getOwnersList()));
      if (activity.getLateLeasesCount() > 0) {
        session.print("\n" + lateTable(activity.getLateLeasesList()));
      }
      session.out().flush();
    }
    if (response.getMissingMembersCount() > 0) {
      session.say(
          "without the clients of "
              + String.join(", ", response.getMissingMembersList())
              + ": no answer");
    }
    return Exit.OK;
  }

  private static TopResponse measure(Session session) {
    long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      var response = session.call(TOP, TopRequest.getDefaultInstance(), "count its clients");
      if (!response.getPending() || System.nanoTime() > deadlineNanos) {
        return response;
      }
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
    }
  }

  private static List<ClientLoad> busiest(List<ClientLoad> all, ToLongFunction<ClientLoad> score) {
    return all.stream().sorted(Comparator.comparingLong(score).reversed()).limit(ROWS).toList();
  }

  private static Table table(String name, List<ClientLoad> loads) {
    var table = new Table("REQUESTS/S", "RECEIVED/S", "SENT/S", "WATCHES", name);
    loads.forEach(
        load ->
            row(table, load, load.getName().isEmpty() ? "-" : Bytes.readable(load.getNameBytes())));
    return table;
  }

  private static Table table(List<OwnerLoad> owners) {
    var table = new Table("WORK/S", "WAITING/S", "KIND", "OWNER");
    owners.forEach(
        load ->
            table.row(
                millis(load.getWorkMicrosPerSecond()),
                millis(load.getWaitMicrosPerSecond()),
                Bytes.readable(load.getKindBytes()),
                Bytes.readable(load.getNameBytes())));
    return table;
  }

  private static Table lateTable(List<LateLease> leases) {
    var table =
        new Table("LATE LEASE", "TTL", "NOT RENEWED FOR", "STATE", "MEMBER", "ADDRESS", "USER");
    for (var late : leases) {
      var holder = late.getHolder();
      table.row(
          "%016x".formatted(late.getLease()),
          late.getTtlSeconds() + " s",
          String.format(Locale.ROOT, "%.1f s", late.getGapMillis() / 1e3),
          late.getOverdue() ? "overdue" : "renewed",
          Bytes.readable(holder.getMemberBytes()),
          Bytes.readable(holder.getAddressBytes()),
          holder.getUser().isEmpty() ? "-" : Bytes.readable(holder.getUserBytes()));
    }
    return table;
  }

  private static void json(Json json, LateLease late) {
    Authors.json(json, late.getLease(), late.getTtlSeconds(), late.getHolder())
        .always("gap_millis", late.getGapMillis())
        .always("state", late.getOverdue() ? "overdue" : "renewed");
  }

  private static String millis(long micros) {
    return String.format(Locale.ROOT, "%.1f ms", micros / 1e3);
  }

  private static void json(Json json, OwnerLoad load) {
    json.always("kind", load.getKind())
        .always("name", load.getName())
        .always("work_micros_per_second", load.getWorkMicrosPerSecond())
        .always("wait_micros_per_second", load.getWaitMicrosPerSecond());
  }

  private static void row(Table table, ClientLoad load, String name) {
    table.row(
        Long.toString(load.getRequestsPerSecond()),
        Bytes.size(load.getReceivedBytesPerSecond()),
        Bytes.size(load.getSentBytesPerSecond()),
        Long.toString(load.getWatches()),
        name);
  }

  private static void json(Json json, ClientLoad load) {
    figures(json.always("name", load.getName()), load);
  }

  private static void figures(Json json, ClientLoad load) {
    json.always("requests_per_second", load.getRequestsPerSecond())
        .always("received_bytes_per_second", load.getReceivedBytesPerSecond())
        .always("sent_bytes_per_second", load.getSentBytesPerSecond())
        .always("watches", load.getWatches());
  }
}
