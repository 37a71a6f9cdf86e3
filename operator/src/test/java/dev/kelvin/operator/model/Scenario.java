package dev.kelvin.operator.model;

import dev.kelvin.operator.decide.Decide;
import dev.kelvin.operator.decide.Decision;
import dev.kelvin.operator.decide.Step;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.Recorded;
import dev.kelvin.operator.facts.Standby;
import dev.kelvin.operator.facts.Tls.Mode;
import dev.kelvin.operator.facts.Wanted;
import dev.kelvin.operator.facts.Wanted.RecoveryWish;
import dev.kelvin.operator.model.ModelOperator.Mishap;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One life of a cluster from one seed: a time of trouble, then a time of peace, at whose end the
 * spec must be reached, or be waited for with a reason that is true.
 */
final class Scenario {
  private static final int[] SIZES = {1, 3, 5, 7};
  private static final int TROUBLE = 150;
  private static final int PEACE = 1500;

  /** What may be waited for without end. */
  private static final Set<String> TRUE_REASONS =
      Set.of("DataGone", "QuorumLost", "NoLeader", "DataWouldBeLost", "PodsStarting");

  /** The spec also declares users in lives of seeds below this one. */
  static final long WITH_USERS = -10_000;

  /** Templates that begin so are none for the API server. */
  static final String REFUSED = "refused";

  private final long seed;
  private final Random random;
  final ModelKube kube;
  final ModelRaft raft;
  final ModelOperator operator;
  private final List<String> story = new ArrayList<>();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private int templates;
  private int recoveriesAsked;
  private int sinceSpec;
  private boolean hibernates;
  private Optional<Surroundings> surroundings = Optional.empty();

  Scenario(long seed, BiFunction<Facts, Instant, Decision> decide) {
    // By a source of its own: the lives of old seeds stay what they were.
    this(seed, decide, new Random(~seed).nextInt(4) == 0);
  }

  /** A life in which each template names another target, and every other target has no backup. */
  static Scenario withOptionalRestore(long seed) {
    var scenario = new Scenario(seed, Decide::decide, true);
    scenario.kube.hasEmptyTarget = template -> (template.hashCode() + seed) % 2 == 0;
    return scenario;
  }

  /** A life in which the cluster is told to sleep and to wake, most often with backups. */
  static Scenario withHibernation(long seed) {
    var scenario = new Scenario(seed, Decide::decide);
    scenario.hibernates = !scenario.kube.wanted.ephemeral();
    scenario.kube.backups.wanted = seed % 3 != 0;
    return scenario;
  }

  /** A longer life with all that leads to a replacement, or stands in its way. */
  static Scenario withMoves(long seed, BiFunction<Facts, Instant, Decision> decide) {
    var scenario = new Scenario(seed, decide);
    scenario.surroundings = Optional.of(new Surroundings(scenario, scenario.random));
    return scenario;
  }

  private Scenario(long seed, BiFunction<Facts, Instant, Decision> decide, boolean snapshot) {
    this.seed = seed;
    this.random = new Random(seed);
    this.kube = new ModelKube(random, first(random, snapshot), new ModelAuth(seed));
    this.raft = new ModelRaft(kube);
    this.operator = new ModelOperator(raft, decide);
  }

  private static Wanted first(Random random, boolean snapshot) {
    boolean ephemeral = random.nextInt(4) == 0;
    return new Wanted(
        "demo",
        1,
        SIZES[random.nextInt(SIZES.length)],
        "template 0",
        false,
        ephemeral,
        ephemeral ? 0 : 10,
        random.nextBoolean(),
        true,
        snapshot
            ? Optional.of(new Wanted.FromSnapshot(founding("template 0"), true))
            : Optional.empty(),
        Optional.empty(),
        false,
        List.of(),
        Standby.Wish.PRIMARY,
        "",
        Optional.of(Duration.ofSeconds(40)),
        false,
        0);
  }

  /** Digest of the children that show a snapshot to their pods. */
  static String founding(String children) {
    return children + " with snapshot";
  }

  /** A wanted state like this one, but for what is given. */
  static Wanted change(Wanted w, int replicas, String children, long bytes, boolean paused) {
    return change(w, replicas, children, bytes, paused, w.hibernate(), w.storageClass());
  }

  private static Wanted change(
      Wanted w,
      int replicas,
      String children,
      long bytes,
      boolean paused,
      boolean hibernate,
      String storageClass) {
    return new Wanted(
        w.name(),
        w.generation() + 1,
        replicas,
        children,
        paused,
        w.ephemeral(),
        bytes,
        w.deleteClaims(),
        w.leaderService(),
        w.founding().map(_ -> new Wanted.FromSnapshot(founding(children), true)),
        w.recovery(),
        hibernate,
        List.of(),
        Standby.Wish.PRIMARY,
        storageClass,
        w.replaceUnreachableAfter(),
        w.allowShrink(),
        w.replacedMember());
  }

  /**
   * @throws AssertionError with the seed and the story
   */
  void run() {
    try {
      boolean moves = surroundings.isPresent();
      for (int i = 0; i < (moves ? 4 * TROUBLE : TROUBLE); i++) {
        // A move takes many rounds without trouble.
        if (!moves || i % 5 == 0) {
          trouble();
        }
        surroundings.ifPresent(Surroundings::disturb);
        if (seed < 0) {
          changeTls();
        }
        if (seed < WITH_USERS) {
          changeUsers();
        }
        if (hibernates) {
          changeHibernation();
        }
        round(random.nextInt(5) == 0, mishap());
      }
      calm();
      if (hibernates) {
        sleepAndWake();
      }
      for (int i = 0; i < PEACE && !reached(); i++) {
        surroundings.ifPresent(Surroundings::followAdvice);
        round(false, Mishap.NONE);
      }
      judge();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          "seed %d: %s%n%s%n%s"
              .formatted(
                  seed,
                  e.getMessage() == null ? e : e.getMessage(),
                  state(),
                  story.stream()
                      .skip(Math.max(0, story.size() - 40))
                      .collect(Collectors.joining("\n"))),
          e);
    }
  }

  private String state() {
    return kube.pods.values().stream()
        .map(
            p ->
                "pod %d on %s: %s%s%s member %d of %d, %d entries, %d committed, leader %d, knows %s"
                    .formatted(
                        p.ordinal,
                        p.machine,
                        p.running ? "running" : "down",
                        p.joining ? " joining" : "",
                        p.disk.removed ? " removed" : "",
                        p.disk.member,
                        p.disk.cluster,
                        p.disk.log.size(),
                        p.disk.commit,
                        p.leader,
                        p.disk.config()))
        .collect(Collectors.joining("\n"));
  }

  /** Some rounds without trouble. */
  void peace(int rounds) {
    for (int i = 0; i < rounds; i++) {
      round(false, Mishap.NONE);
    }
  }

  /** Some rounds in which the operator reads old objects, and dies at any point. */
  void mishaps(int rounds) {
    for (int i = 0; i < rounds; i++) {
      round(random.nextInt(5) == 0, mishap());
    }
  }

  private Mishap mishap() {
    var all = Mishap.values();
    return random.nextInt(3) == 0 ? all[random.nextInt(all.length)] : Mishap.NONE;
  }

  private void round(boolean stale, Mishap mishap) {
    now = now.plus(Duration.ofSeconds(2));
    raft.specChanged = sinceSpec++ < 10;
    kube.now = now;
    kube.tick();
    raft.tick();
    surroundings.ifPresent(Surroundings::tick);
    operator.reconcile(now, stale, mishap);
    if (!(operator.last.step() instanceof Step.Wait)) {
      tell(
          "%s%s%s",
          operator.last.step(), stale ? " stale" : "", mishap == Mishap.NONE ? "" : " " + mishap);
    }
    Checks.always(raft, recoveriesAsked);
  }

  /** What was told before is not told again. */
  void tell(String what, Object... values) {
    var line = what.formatted(values);
    if (story.isEmpty() || !story.getLast().equals(line)) {
      story.add(line);
    }
  }

  private void trouble() {
    if (random.nextInt(3) > 0) {
      return;
    }
    int ordinal = random.nextInt(kube.wanted.replicas() + 1);
    var pod = kube.pods.get(ordinal);
    switch (random.nextInt(11)) {
      case 0 -> {
        if (pod != null && (!kube.wanted.ephemeral() || spare(ordinal))) {
          tell("! pod %d deleted", ordinal);
          kube.delete(pod);
        }
      }
      case 1 -> {
        if (pod != null && !pod.deleting && pod.startsIn < 0) {
          tell("! node of pod %d restarts", ordinal);
          kube.restart(pod);
        }
      }
      case 2 -> {
        if (pod != null) {
          tell("! machine of pod %d dead for a while", ordinal);
          kube.kill(pod, 5 + random.nextInt(20));
        }
      }
      case 3 -> {
        if (pod != null) {
          tell("! pod %d hidden from the operator", ordinal);
          pod.hiddenFor = 5 + random.nextInt(20);
        }
      }
      case 4, 5 -> {
        if (spare(ordinal)) {
          tell("! volume of pod %d lost", ordinal);
          kube.loseVolume(ordinal, random.nextBoolean());
        }
      }
      case 6 -> {
        tell("! status wiped");
        kube.writeStatus(Recorded.NOTHING);
        kube.auth.forget();
        surroundings.ifPresent(p -> p.manifest.wipeStatus());
      }
      case 7 -> {
        int replicas = SIZES[random.nextInt(SIZES.length)];
        tell("! replicas %d", replicas);
        spec(
            change(
                kube.wanted, replicas, kube.wanted.children(), kube.wanted.volumeBytes(), false));
      }
      case 8 -> {
        boolean bad = random.nextInt(4) == 0;
        // Only in lives of negative seeds: those of the others stay what they were.
        boolean refused = seed < 0 && random.nextInt(3) == 0;
        var template = (bad ? "bad " : refused ? REFUSED + " " : "template ") + ++templates;
        tell("! %s", template);
        spec(
            change(
                kube.wanted, kube.wanted.replicas(), template, kube.wanted.volumeBytes(), false));
      }
      case 9 -> raft.leader().ifPresent(l -> l.leader = 0);
      default -> {
        if (!kube.wanted.ephemeral()) {
          tell("! volumes grow");
          surroundings.ifPresent(p -> p.manifest.setSize(kube.wanted.volumeBytes() + 1));
          spec(
              change(
                  kube.wanted,
                  kube.wanted.replicas(),
                  kube.wanted.children(),
                  kube.wanted.volumeBytes() + 1,
                  random.nextInt(5) == 0));
        }
      }
    }
  }

  /** Only in lives of negative seeds, as templates that are refused. */
  private void changeTls() {
    switch (random.nextInt(40)) {
      case 0, 1 -> {
        var modes = Mode.values();
        kube.tls = modes[random.nextInt(modes.length)];
        tell("! TLS %s", kube.tls);
      }
      case 2 -> {
        kube.authority = 0;
        tell("! CA deleted");
      }
      case 3, 4 -> {
        kube.names++;
        tell("! other names for the nodes");
      }
      default -> {}
    }
  }

  private void changeHibernation() {
    switch (random.nextInt(30)) {
      case 0, 1 -> hibernate(!kube.wanted.hibernate());
      case 2 -> {
        kube.backups.broken = random.nextInt(3) == 0;
        tell("! target broken: %s", kube.backups.broken);
      }
      default -> {}
    }
  }

  /** In peace the cluster falls asleep, unless it has lost its data. */
  private void sleepAndWake() {
    kube.backups.broken = false;
    hibernate(true);
    peace(1);
    for (int i = 0; i < PEACE && !waitsFor("Hibernated"); i++) {
      peace(1);
    }
    if (waitsFor("Hibernated")) {
      Checks.check(
          kube.pods.isEmpty() && kube.budget == 0 && operator.lastFacts.tasks().runs().isEmpty(),
          "says that it sleeps with pods, tasks or a budget");
    } else {
      judge();
    }
    hibernate(false);
  }

  void hibernate(boolean hibernate) {
    tell("! hibernate: %s", hibernate);
    var w = kube.wanted;
    spec(
        change(w, w.replicas(), w.children(), w.volumeBytes(), false, hibernate, w.storageClass()));
  }

  private void changeUsers() {
    var what = kube.auth.change(kube.status.auth());
    if (!what.isEmpty()) {
      tell("! %s", what);
    }
  }

  void spec(Wanted next) {
    kube.wanted = next;
    sinceSpec = 0;
  }

  void wish(String name, int survivor) {
    recoveriesAsked++;
    var w = kube.wanted;
    spec(
        new Wanted(
            w.name(),
            w.generation() + 1,
            w.replicas(),
            w.children(),
            w.paused(),
            w.ephemeral(),
            w.volumeBytes(),
            w.deleteClaims(),
            w.leaderService(),
            w.founding(),
            Optional.of(new RecoveryWish(name, w.pod(survivor))),
            w.hibernate(),
            List.of(),
            Standby.Wish.PRIMARY,
            w.storageClass(),
            w.replaceUnreachableAfter(),
            w.allowShrink(),
            w.replacedMember()));
  }

  /**
   * Whether what is kept at this ordinal can be lost, and everything acknowledged still be there.
   */
  boolean spare(int ordinal) {
    var truth = raft.truth();
    if (truth == null) {
      return !kube.status.founding().isPresent() || random.nextInt(10) == 0;
    }
    long intact =
        truth.voters().stream()
            .filter(v -> v.ordinal() != ordinal)
            .filter(v -> hasAll(diskOf(v.ordinal()), v.id()))
            .count();
    boolean pending = IntStream.range(0, 10).mapToObj(this::diskOf).anyMatch(Disk::changePending);
    return !pending && intact >= ModelRaft.majority(truth.voters().size());
  }

  private Disk diskOf(int ordinal) {
    var pod = kube.pods.get(ordinal);
    var claim = kube.claims.get(ordinal);
    if (kube.wanted.ephemeral() && pod != null && pod.deleting) {
      return new Disk();
    }
    return pod != null ? pod.disk : claim != null ? claim.disk : new Disk();
  }

  /** Also the last change of members: in Raft it counts once a node knows that it is committed. */
  private boolean hasAll(Disk disk, long member) {
    return disk.member == member
        && raft.truth().equals(disk.config())
        && disk.log.size() >= raft.committed.size()
        && disk.log.subList(0, raft.committed.size()).equals(raft.committed);
  }

  private void calm() {
    kube.pods.values().forEach(p -> p.hiddenFor = 0);
    kube.pods.values().forEach(p -> p.silentFor = 0);
    kube.pods.values().stream()
        .filter(p -> p.machine == null || p.machine.unreachableSince.isEmpty())
        .forEach(p -> p.deadFor = 0);
    var template =
        kube.wanted.children().startsWith("template")
            ? kube.wanted.children()
            : "template " + ++templates;
    tell("peace; %s", template);
    spec(change(kube.wanted, kube.wanted.replicas(), template, kube.wanted.volumeBytes(), false));
  }

  private boolean waitsFor(String reason) {
    return operator.last.step() instanceof Step.Wait(var why, _) && why.equals(reason);
  }

  private boolean reached() {
    return operator.lastFacts.wanted().equals(kube.wanted)
        && operator.lastFacts.tls().wanted() == kube.tls
        && waitsFor("AsSpecified")
        && operator.last.operation().isEmpty()
        && (surroundings.isEmpty() || sinceSpec > 2);
  }

  /** After peace: the spec is reached, or the reason why not is true. */
  private void judge() {
    var step = operator.last.step();
    if (reached()) {
      asSpecified();
      return;
    }
    Checks.check(
        step instanceof Step.Wait(var reason, _) && TRUE_REASONS.contains(reason),
        "still not as specified: %s; %s",
        step,
        operator.last.operation());
    boolean single =
        kube.wanted.ephemeral()
            && kube.wanted.replicas() == 1
            && raft.truth() != null
            && raft.truth().voters().size() == 1;
    boolean founderGone = raft.truth() == null && founderGone();
    Checks.check(
        (founderGone && (waitsFor("DataGone") || waitsFor("PodsStarting")))
            || (single && waitsFor("DataWouldBeLost")),
        "waits for what is not so: %s; members %s",
        step,
        raft.truth());
  }

  /** The disk that the founding is recorded for was lost before it founded. */
  private boolean founderGone() {
    var founding = kube.status.founding();
    return founding.isPresent()
        && kube.pods.values().stream()
            .noneMatch(p -> p.disk.incarnation == founding.get().incarnation())
        && kube.claims.values().stream()
            .noneMatch(c -> c.disk.incarnation == founding.get().incarnation());
  }

  private void asSpecified() {
    var truth = raft.truth();
    int n = kube.wanted.replicas();
    Checks.check(
        truth.members().stream().noneMatch(Disk.Peer::learner)
            && truth.members().stream()
                .map(Disk.Peer::ordinal)
                .collect(Collectors.toSet())
                .equals(IntStream.range(0, n).boxed().collect(Collectors.toSet())),
        "says that it is done with members %s",
        truth.members());
    Checks.check(kube.set.replicas == n, "says that it is done with %d pods", kube.set.replicas);
    Checks.check(
        kube.pods.values().stream()
            .allMatch(p -> p.revision.equals(kube.set.revision) && p.ready()),
        "says that it is done with pods that are old or not ready");
    Checks.check(kube.set.tls == kube.tls, "says that it is done with TLS %s", kube.set.tls);
    kube.auth.asDeclared();
    Checks.check(
        !kube.set.snapshot || (kube.wanted.ephemeral() && n == 1),
        "says that it is done and still shows the snapshot");
    Checks.check(kube.budget == (n == 1 ? 0 : ModelRaft.majority(n)), "budget is %d", kube.budget);
    Checks.check(
        kube.wanted.ephemeral() || kube.set.volumeBytes == kube.wanted.volumeBytes(),
        "says that it is done with small volumes");
    var named = kube.wanted.storageClass();
    boolean kept = operator.last.conditions().toString().contains("no edit has asked");
    Checks.check(
        kube.set.storageClass.equals(named)
            && kube.claims.headMap(n).values().stream()
                .allMatch(
                    c ->
                        (kept && surroundings.filter(p -> p.manifest.hasLostEdits()).isPresent())
                            || ((named.isEmpty() || c.maker.storageClass.equals(named))
                                && c.bytes >= kube.wanted.volumeBytes())),
        "says that it is done with other volumes than the spec's");
    Checks.check(
        kube.claims.values().stream().noneMatch(c -> c.spare && !c.deleting),
        "says that it is done with the claim of a spare left");
    Checks.check(
        !kube.wanted.deleteClaims()
            || kube.claims.values().stream()
                .allMatch(c -> c.deleting || c.ordinal < n || c.founding.isEmpty()),
        "says that it is done with claims left");
    Checks.check(
        raft.leader().filter(l -> l.leaderLabel).isPresent(), "the leader is not labelled");
    raft.leader()
        .ifPresent(
            l ->
                Checks.check(
                    l.disk.log.size() >= raft.committed.size(), "the leader lacks entries"));
  }

  String story() {
    return String.join("\n", story);
  }
}
