package dev.kelvin.backup.primary;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Texts;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.standby.Binding;
import dev.kelvin.proto.standby.Demotion;
import dev.kelvin.proto.standby.Failover;
import dev.kelvin.proto.standby.PrimaryRecord;
import dev.kelvin.proto.standby.Promotion;
import dev.kelvin.proto.standby.StandbyCommand;
import dev.kelvin.proto.standby.StandbyState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Three sites, their destinations, and the unreliable ways to them. */
@NullMarked
final class World {
  final Random random;
  final Mistake mistake;
  final Turns turns;
  final List<ModelDestination> destinations =
      List.of(
          new ModelDestination("s3://home/", "east"),
          new ModelDestination("s3://home/", "west"),
          new ModelDestination("s3://second/", "east"),
          new ModelDestination("s3://copy/", "east"));

  /** All states that the disk of each site has had. The last one is the present. */
  final List<List<ModelCluster>> disks = new ArrayList<>();

  /** Requests whose senders have given up. */
  final List<Supplier<?>> delayed = new ArrayList<>();

  final Set<Long> acknowledged = new TreeSet<>();

  /** Writes that a command has named as lost, or whose disk somebody has replaced. */
  final Set<Long> named = new HashSet<>();

  /** Those of them that the cluster which has them has named itself. */
  final Set<Long> namedByOwner = new HashSet<>();

  /** The sites that have got an old disk. */
  final Set<Integer> setBack = new HashSet<>();

  final List<String> log = new ArrayList<>();
  boolean faulty;

  /** Whether a failover or an old disk can have made a second primary. */
  boolean forced;

  /**
   * Whether standbys have begun two homes of one name, or a primary has got a disk without its home
   * after records have expired. People must then choose, so only the safety is checked.
   */
  boolean ambiguous;

  private final Set<String> firstRecords = new HashSet<>();
  private final Set<String> placesWithHome = new HashSet<>();

  /** Those of the database. */
  private final Set<Long> timelines = new HashSet<>();

  /** A failover names all later changes of these as lost. */
  private final Set<Long> leftTimelines = new HashSet<>();

  private long nowMillis = 1;

  /** A call to a cluster that has got no answer. */
  static final class NoAnswerException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  World(long seed, Mistake mistake) {
    random = new Random(seed);
    this.mistake = mistake;
    turns = new Turns(random);
    for (int site = 0; site < 3; site++) {
      disks.add(new ArrayList<>(List.of(ModelCluster.empty(tick()))));
    }
  }

  /** Times also serve as IDs. */
  long tick() {
    return ++nowMillis;
  }

  long nextRevision() {
    return 1000 * tick();
  }

  ModelCluster at(int site) {
    return disks.get(site).getLast();
  }

  Stream<ModelCluster> clusters() {
    return disks.stream().map(List::getLast);
  }

  void set(int site, ModelCluster next) {
    if (!next.equals(at(site))) {
      disks.get(site).add(next);
    }
    if (next.member()) {
      timelines.add(next.timelineId());
    }
    if (!forced) {
      assertTrue(
          clusters().filter(cluster -> cluster.member() && cluster.isPrimary()).count() <= 1,
          "two clusters take writes, and nobody has used force");
    }
  }

  /** Somebody replaces the disk of a site, and gives up what only that has. */
  void replace(int site, ModelCluster next) {
    at(site).writes().stream().filter(write -> !next.writes().contains(write)).forEach(named::add);
    set(site, next);
  }

  void write(int site, boolean key) {
    var cluster = at(site);
    if (cluster.isPrimary()) {
      long write = tick();
      set(site, cluster.write(write, key));
      log.add(
          "write %d at %d: %d.%d"
              .formatted(write, site, at(site).revision(), at(site).journal().getSequence()));
      if (cluster.member()) {
        acknowledged.add(write);
      }
      if (leftTimelines.contains(cluster.timelineId())) {
        named.add(write);
      }
    }
  }

  /** The request can be lost, late, or without an answer. Others can go first. */
  <T> T send(Supplier<T> request, Supplier<RuntimeException> silence) {
    turns.pause();
    int fate = faulty ? random.nextInt(60) : -1;
    if (fate == 0) {
      delayed.add(request);
    }
    if (fate == 0 || fate == 1) {
      throw silence.get();
    }
    var answer = request.get();
    turns.pause();
    if (fate == 2) {
      throw silence.get();
    }
    return answer;
  }

  <T> T ask(ModelDestination destination, Supplier<T> request) {
    Supplier<RuntimeException> silence =
        () -> new BackupException(Reason.TARGET_UNREACHABLE, "away");
    if (destination.away) {
      throw silence.get();
    }
    return send(request, silence);
  }

  Site site(int site) {
    return new Site() {
      @Override
      public Standing standing() {
        return send(() -> at(site).standing(tick()), NoAnswerException::new);
      }

      @Override
      public StandbyState demote(Demotion demotion) {
        return change(
            command ->
                command.setDemotion(
                    demotion.toBuilder()
                        .setEndsRecord(at(site).role().hasRecord())
                        .setTimeMillis(tick())));
      }

      @Override
      public StandbyState promote(Promotion promotion) {
        return change(
            command ->
                command.setPromotion(
                    promotion.toBuilder()
                        .setSuccessorId(tick())
                        .setTimeMillis(tick())
                        .setNextRevision(promotion.getForce() ? nextRevision() : 0)));
      }

      @Override
      public void fence(Failover failover) {
        change(command -> command.setFailover(failover));
      }

      @Override
      public void bind(PrimaryRecord record) {
        change(
            command ->
                command.setBinding(Binding.newBuilder().setRecord(record).setTimeMillis(tick())));
      }

      private StandbyState change(UnaryOperator<StandbyCommand.Builder> command) {
        return send(
            () -> run(site, command.apply(StandbyCommand.newBuilder())), NoAnswerException::new);
      }
    };
  }

  private StandbyState run(int site, StandbyCommand.Builder command) {
    var before = at(site);
    if (command.hasPromotion() && command.getPromotion().getClusterId() != before.id()) {
      throw new ServerException(ApiError.OTHER_CLUSTER.code(), ApiError.OTHER_CLUSTER.text());
    }
    boolean joins =
        command.getPromotion().getForce()
            && timelines.contains(before.role().getRecord().getTimelineId());
    var after = (joins && !before.isPrimary() ? before.asMember() : before).run(command);
    log.add(
        "  site %d: %s -> %s".formatted(site, command.getRequestCase(), after.role().getRole()));
    if (command.getPromotion().getForce() && !before.isPrimary()) {
      acknowledged.stream().filter(write -> !before.writes().contains(write)).forEach(named::add);
      leftTimelines.addAll(timelines);
    }
    if (command.getDemotion().getIfNew() && before.isPrimary()) {
      // Its first copy names the users, roles and tenants that it replaces.
      named.addAll(before.writes());
    }
    assertFalse(
        !forced
            && command.hasFailover()
            && before.member()
            && before.isPrimary()
            && before.role().hasRecord(),
        "the only primary is fenced");
    set(site, after);
    return after.role();
  }

  /** The real logic for a destination, which believes that it has the given names. */
  RecordWatch watch(ModelDestination destination, String place, String endpoint) {
    var texts =
        new Texts() {
          @Override
          public String place() {
            return place;
          }

          @Override
          public String endpoint() {
            return endpoint;
          }

          @Override
          public boolean isAlsoAt(String otherEndpoint) {
            var other =
                destinations.stream().filter(any -> any.isAt(place, otherEndpoint)).findAny();
            return mistake == Mistake.HOME_BY_NAME
                || ask(other.orElse(destination), () -> other.equals(Optional.of(destination)));
          }

          @Override
          public boolean isReplica(String name) {
            return false;
          }

          @Override
          public List<String> listTexts(String folder) {
            return ask(destination, () -> List.copyOf(destination.listedTexts));
          }

          @Override
          public Optional<String> readText(String name) {
            return ask(destination, () -> read(destination, name));
          }

          @Override
          public boolean createText(String name, String text) {
            return ask(destination, () -> create(destination, name, text));
          }
        };
    return new RecordWatch(
        new Records(texts),
        id ->
            ask(destination, () -> destination.listed(id)).reversed().stream()
                .findFirst()
                .map(ModelCluster.Change::position));
  }

  private Optional<String> read(ModelDestination destination, String name) {
    return Optional.ofNullable(destination.texts.get(name))
        .filter(
            _ ->
                mistake != Mistake.READ_FROM_THE_FIRST
                    || destination.texts.containsKey("primary/0.json"));
  }

  private boolean create(ModelDestination destination, String name, String text) {
    boolean isRecord = name.endsWith(".json");
    boolean byListing = mistake == Mistake.CLAIM_BY_LISTING && isRecord;
    if ((byListing ? destination.listedTexts : destination.texts.keySet()).contains(name)) {
      return false;
    }
    destination.texts.put(name, text);
    destination.unreplicated.add(name);
    if (isRecord) {
      boolean isNewHome = name.equals("primary/0.json") && firstRecords.add(text);
      ambiguous |= isNewHome && !placesWithHome.add(destination.place);
      log.add("  " + destination + name + " " + text.replaceAll("\\s+", " "));
    }
    return true;
  }
}
