package dev.kelvin.backup.primary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.client.ServerException;
import dev.kelvin.proto.standby.ClusterRole;
import dev.kelvin.proto.standby.Home;
import dev.kelvin.proto.standby.PrimaryRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * One run: any command at any site with any destination, also at once and beside faults. Then the
 * faults end, and somebody does what the messages advise. Every second run uses no force.
 */
@NullMarked
final class Simulation {
  private static final int STEPS = 400;
  private static final int REPAIR_ROUNDS = 12;
  private static final Pattern TIMELINE = Pattern.compile("--timeline ([0-9a-f]{16})");

  private final World world;
  private final Random random;
  private final boolean mayForce;
  private final boolean bothWays;
  private final boolean hasLifecycleRule;
  private boolean hasExpired;

  /** What people give a cluster that knows no home. */
  private ModelDestination firstHome;

  private interface Command {
    void run(ModelCommands commands) throws IOException;
  }

  Simulation(long seed, Mistake mistake) {
    world = new World(seed, mistake);
    random = world.random;
    mayForce = seed % 2 == 0;
    bothWays = random.nextBoolean();
    hasLifecycleRule = random.nextBoolean();
    firstHome = world.destinations.getFirst();
  }

  /** Returns what has happened. */
  List<String> run() {
    try {
      begin();
      world.faulty = true;
      for (int step = 0; step < STEPS; step++) {
        step();
      }
      calm();
      if (!world.ambiguous) {
        supersededPrimariesStop();
        repair();
      }
      return world.log;
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "\n" + String.join("\n", world.log), e);
    } finally {
      world.turns.killAll();
    }
  }

  private void begin() {
    world.set(0, world.at(0).asMember());
    world.write(0, true);
    var home = world.destinations.getFirst();
    attempt("backup", 0, home, ModelCommands::backUp);
    home.catchUpListings();
    // Some runs begin without a standby, so that the first record meets the faults, too.
    for (int site = 1 + random.nextInt(3); site < 3; site++) {
      attempt("follow", site, home, commands -> commands.follow(0));
    }
  }

  /** Returns the message of a failure; or an empty text. */
  private String attempt(String name, int site, ModelDestination destination, Command command) {
    boolean blind =
        (world.mistake == Mistake.PROMOTION_THROUGH_A_COPY && name.equals("promote"))
            || (world.mistake == Mistake.FAILOVER_THROUGH_A_COPY && name.equals("failover"));
    var title = "%s at %d (%d) with %s".formatted(name, site, world.at(site).id(), destination);
    world.log.add(title);
    try {
      command.run(new ModelCommands(world, site, destination, blind ? homeOf(site) : destination));
      return "";
    } catch (BackupException | ServerException | World.NoAnswerException | IOException e) {
      world.log.add("  " + title + ": " + e.getMessage());
      return String.valueOf(e.getMessage());
    }
  }

  private ModelDestination homeOf(int site) {
    return homeOf(world.at(site).role().getRecord()).orElse(firstHome);
  }

  private Optional<ModelDestination> homeOf(PrimaryRecord record) {
    return world.destinations.stream()
        .filter(destination -> destination.isAt(record.getHome().getPlace(), record.getEndpoint()))
        .findFirst();
  }

  private void step() {
    int site = random.nextInt(3);
    var destination = random.nextInt(5) == 0 ? any(world.destinations) : homeOf(site);
    int draw = random.nextInt(100);
    if (draw < 55 && world.turns.count() > 0) {
      world.turns.advance(random.nextInt(40) == 0);
    } else if (draw < 82) {
      if (world.turns.count() < 4) {
        startCommand(site, destination);
      }
    } else if (draw < 88) {
      world.write(site, random.nextBoolean());
    } else if (draw < 93) {
      destination.catchUpListings();
    } else if (draw < 95) {
      replicate();
    } else if (draw < 97) {
      deliver();
    } else if (draw < 98) {
      destination.away = random.nextInt(3) == 0;
    } else {
      disaster(site, destination);
    }
  }

  private void replicate() {
    var east = world.destinations.get(0);
    var west = world.destinations.get(1);
    west.replicate(east, random);
    if (bothWays) {
      east.replicate(west, random);
    }
  }

  /** Its agents tell a cluster its home within a minute. */
  private boolean isHomeUnknown() {
    return world
        .clusters()
        .anyMatch(
            cluster ->
                cluster.member() && cluster.standing(0).hasData() && !cluster.role().hasRecord());
  }

  /** Objects expire after days, which no command lasts. */
  private void expire(ModelDestination destination) {
    world.turns.killAll();
    while (!world.delayed.isEmpty()) {
      deliver();
    }
    hasExpired = true;
    destination.expire(1 + random.nextInt(4));
    world.log.add(
        "a lifecycle rule leaves %s in %s".formatted(destination.texts.keySet(), destination));
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private void startCommand(int site, ModelDestination destination) {
    int draw = random.nextInt(40);
    if (draw < 12) {
      start("backup", site, destination, ModelCommands::backUp);
    } else if (draw < 22) {
      start("follow", site, destination, commands -> commands.follow(0));
    } else if (draw < 27) {
      start("demote", site, destination, ModelCommands::demote);
    } else if (draw < 36) {
      start("promote", site, destination, ModelCommands::promote);
    } else if (draw < 39) {
      if (mayForce
          || (world.at(site).role().hasRecord() && !destination.place.equals(homeOf(site).place))) {
        start("failover", site, destination, ModelCommands::failOver);
      }
    } else if (!mayForce) {
      start("move", site, destination, ModelCommands::move);
    }
  }

  private void start(String name, int site, ModelDestination destination, Command command) {
    world.turns.start(() -> attempt(name, site, destination, command));
  }

  private void deliver() {
    if (!world.delayed.isEmpty()) {
      var request = world.delayed.remove(random.nextInt(world.delayed.size()));
      try {
        var _ = request.get();
      } catch (ServerException e) {
        world.log.add("  late: " + e.getMessage());
      }
    }
  }

  private void disaster(int site, ModelDestination destination) {
    var cluster = world.at(site);
    var past = world.disks.get(site).stream().filter(old -> old.id() == cluster.id()).toList();
    switch (random.nextInt(8)) {
      case 0, 1 -> {
        var copy = world.destinations.getLast();
        if (copy.texts.isEmpty()) {
          world.log.add("copy of " + destination);
          copy.copy(destination);
        }
      }
      case 2 -> {
        boolean chosen = random.nextInt(3) == 0;
        boolean copy = random.nextInt(3) == 0;
        start("restore", site, destination, commands -> commands.restore(chosen, copy));
      }
      case 3 -> {
        // The survivor lacks the last entry of the log.
        var survivor = past.get(Math.max(0, past.size() - 2));
        if (survivor.role().hasRecord()) {
          world.log.add("recovery of " + site);
          world.replace(site, survivor.recover(world.tick(), world.nextRevision()));
        }
      }
      case 4 -> {
        if (mayForce) {
          world.log.add("old disk at " + site);
          world.forced = true;
          world.setBack.add(site);
          world.replace(site, any(past));
          world.ambiguous |= hasExpired && isHomeUnknown();
        }
      }
      case 5, 6 -> {
        if (hasLifecycleRule && !isHomeUnknown()) {
          expire(destination);
        }
      }
      default -> {
        if (random.nextBoolean()) {
          world.log.add("new cluster at " + site);
          world.replace(site, ModelCluster.empty(world.tick()));
        }
      }
    }
  }

  private void calm() {
    world.turns.killAll();
    world.faulty = false;
    while (!world.delayed.isEmpty()) {
      deliver();
    }
    world.log.add("the faults end");
    for (var destination : world.destinations) {
      destination.away = false;
      destination.catchUpListings();
    }
    // A replica names the home.
    firstHome = read(firstHome).current().flatMap(this::homeOf).orElse(firstHome);
  }

  /** The first look records the failovers that waited. No later one finds a second primary. */
  private void supersededPrimariesStop() {
    var before = primariesByHome();
    for (int look = 0; look < 6; look++) {
      attempt("backup", look % 3, homeOf(look % 3), ModelCommands::backUp);
      homeOf(look % 3).catchUpListings();
    }
    var after = primariesByHome();
    after.forEach((home, ids) -> assertEquals(1, ids.size(), "primaries of " + home));
    for (var destination : world.destinations) {
      var last = last(destination);
      if (last.isPresent()
          && before
              .getOrDefault(last.get().getHome(), List.of())
              .contains(last.get().getClusterId())) {
        assertTrue(
            world
                    .clusters()
                    .anyMatch(
                        cluster -> cluster.isPrimary() && cluster.id() == last.get().getClusterId())
                || !world.setBack.isEmpty(),
            "the primary that the record names has stopped");
      }
    }
  }

  private Map<Home, List<Long>> primariesByHome() {
    return world
        .clusters()
        .filter(cluster -> cluster.isPrimary() && cluster.role().hasRecord())
        .collect(
            Collectors.groupingBy(
                cluster -> cluster.role().getRecord().getHome(),
                Collectors.mapping(ModelCluster::id, Collectors.toList())));
  }

  private Optional<PrimaryRecord> last(ModelDestination destination) {
    var read = read(destination);
    return read.current().filter(_ -> !read.replica());
  }

  private Succession read(ModelDestination destination) {
    try {
      return world.watch(destination, destination.place, destination.endpoint).records().read();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void repair() {
    for (int round = 0; round < REPAIR_ROUNDS; round++) {
      var primary =
          IntStream.range(0, 3)
              .filter(site -> world.at(site).member() && world.at(site).isPrimary())
              .findFirst();
      if (primary.isEmpty()) {
        openOne();
      } else if (gather(primary.getAsInt())) {
        var writes = world.at(primary.getAsInt()).writes();
        for (long write : world.acknowledged) {
          assertTrue(
              writes.contains(write) || world.named.contains(write),
              "the write " + write + " is lost, and nothing has named it");
        }
        return;
      }
    }
    throw new AssertionError(
        "the advice does not lead to one primary and its standbys\n"
            + world.clusters().map(ModelCluster::describe).collect(Collectors.joining("\n")));
  }

  /** Promotes any cluster, and uses force only if all messages leave nothing else. */
  private void openOne() {
    int advised = -1;
    for (int site = 0; site < 3; site++) {
      attempt("backup", site, homeOf(site), ModelCommands::backUp);
      homeOf(site).catchUpListings();
    }
    for (int site = 0; site < 3; site++) {
      if (world.at(site).member() && world.at(site).standing(0).hasData()) {
        var said = attempt("promote", site, homeOf(site), ModelCommands::promote);
        if (world.at(site).isPrimary()) {
          return;
        }
        advised = said.isEmpty() ? advised : site;
      }
    }
    if (advised >= 0) {
      attempt("failover", advised, homeOf(advised), ModelCommands::failOver);
      return;
    }
    // All clusters with the data are gone.
    var destination = world.destinations.getFirst();
    attempt("restore", 0, destination, commands -> commands.restore(false, false));
    if (world.at(0).isPrimary()) {
      world.set(0, world.at(0).asMember());
    }
  }

  /** Returns whether the other sites are standbys of the primary, and have all that it has. */
  private boolean gather(int primary) {
    var home = homeOf(primary);
    world.write(primary, true);
    // A cluster that was set back has to pass its backup.
    var stored = home.stored(world.at(primary).timelineId());
    while (!stored.isEmpty()
        && world.at(primary).revision() <= stored.getLast().position().getRevision()) {
      world.write(primary, true);
    }
    if (attempt("warning", primary, home, ModelCommands::requireNoWarning)
        .contains("standby move")) {
      attempt("move", primary, home, ModelCommands::move);
    }
    attempt("backup", primary, home, ModelCommands::backUp);
    home.catchUpListings();
    boolean done = world.at(primary).isPrimary();
    for (int site = 0; site < 3 && world.at(primary).isPrimary(); site++) {
      if (site != primary) {
        makeStandby(site, home);
        done &=
            world.at(site).role().getRole() == ClusterRole.STANDBY
                && world.at(site).history().equals(world.at(primary).history())
                && world.at(site).role().getRecord().equals(world.at(primary).role().getRecord());
      }
    }
    if (!world.at(primary).role().hasRecord() && last(home).isPresent()) {
      attempt("backup", primary, home, ModelCommands::backUp);
    }
    return done;
  }

  private void makeStandby(int site, ModelDestination home) {
    var said = attempt("follow", site, home, commands -> commands.follow(0));
    var timeline = TIMELINE.matcher(said);
    if (timeline.find()) {
      long wantedId = Timeline.numberOf(timeline.group(1));
      said = attempt("follow", site, home, commands -> commands.follow(wantedId));
    }
    if (said.contains("a new cluster")) {
      world.replace(site, ModelCluster.empty(world.tick()));
    }
  }
}
