package dev.kelvin.operator.model;

import dev.kelvin.operator.decide.Condition;
import dev.kelvin.operator.decide.Step;
import dev.kelvin.operator.facts.Operation;
import dev.kelvin.operator.facts.Wanted;
import dev.kelvin.operator.model.ModelMachines.Machine;
import dev.kelvin.operator.model.ModelManifest.Fields;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The people around a cluster, and their machines. In a time of trouble they do all that leads to a
 * replacement or stands in its way. In peace they do only what the status asks for.
 */
final class Surroundings {
  private static final List<String> CLASSES =
      List.of("fast", ModelKube.FIXED_CLASS, ModelKube.STATIC_CLASS, ModelKube.MISSING_CLASS);

  private static final Pattern DELETE_POD = Pattern.compile("kubectl delete .*?pod/demo-(\\d)");

  /** Rounds in which the operator can end a replacement that lacks nothing. */
  private static final int ROUNDS_BEFORE_ADVICE = 40;

  final ModelManifest manifest;
  private final Scenario scenario;
  private final ModelKube kube;
  private final Random random;
  private int roundsWaited;

  Surroundings(Scenario scenario, Random random) {
    this.scenario = scenario;
    this.kube = scenario.kube;
    this.random = random;
    manifest = new ModelManifest(kube);
    kube.machines.resize(kube.wanted.replicas() + random.nextInt(4));
    kube.machines.all.forEach(machine -> machine.staticVolumes = random.nextInt(3));
    kube.machines.exclusive = random.nextInt(4) == 0;
  }

  /** Notes which members have a cause to be replaced by now. */
  void tick() {
    if (scenario.operator.last != null && scenario.operator.last.step() instanceof Step.Wait) {
      manifest.mark();
    }
    var wanted = manifest.read();
    if (!wanted.equals(kube.wanted)) {
      scenario.spec(wanted);
    }
    for (var pod : kube.pods.values()) {
      pod.mayGo |=
          (manifest.replacedMember != 0 && manifest.replacedMember == pod.disk.member)
              || ModelMachines.of(pod, kube).filter(this::isLost).isPresent();
    }
    int size = scenario.operator.size();
    for (var claim : kube.claims.values()) {
      var pod = kube.pods.get(claim.ordinal);
      claim.mayGo |=
          (pod != null && pod.mayGo)
              || (claim.ordinal >= size && claim.created.equals(kube.now))
              || manifest.asksToReplace(claim);
    }
  }

  private boolean isLost(Machine machine) {
    return (machine.deleted || !machine.cordoned)
        && machine
            .unreachableSince
            .flatMap(since -> manifest.replaceUnreachableAfter().map(since::plus))
            .filter(due -> !due.isAfter(kube.now))
            .isPresent();
  }

  void disturb() {
    var machine = pick(kube.machines.all);
    switch (random.nextInt(240)) {
      case 0, 1, 2 -> editVolumes(() -> manifest.setClass(pick(CLASSES)));
      case 3 -> editVolumes(this::shrink);
      case 4, 5 -> editCarelessly();
      case 6 -> edit("an old manifest", pick(manifest.history()));
      case 7 -> {
        var now = manifest.fields();
        edit(
            "edit",
            new Fields(
                now.size(),
                now.storageClass(),
                now.allowShrink(),
                pick(List.of("never", "40s", "2m"))));
      }
      case 8 -> request();
      case 9, 10, 11 -> kill(machine);
      case 12 -> {
        cordon(machine, true);
        kill(machine);
      }
      case 13, 14 -> revive(machine);
      case 15, 16 -> deleteNode(machine);
      case 17, 18, 19 -> cordon(machine, !machine.cordoned && random.nextInt(3) == 0);
      case 20, 21 -> {
        machine.full = !machine.full && (kube.podsOn(machine).isEmpty() || random.nextInt(4) == 0);
        scenario.tell("! %s", machine);
      }
      case 22 -> scenario.tell("! %s added", kube.machines.add());
      case 23 -> {
        scenario.tell("! operator cut off");
        int rounds = 20 + random.nextInt(100);
        kube.pods.values().stream().skip(random.nextInt(2)).forEach(pod -> pod.silentFor = rounds);
      }
      case 24, 25 -> upgradeOperator();
      default -> {}
    }
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void editVolumes(Runnable edit) {
    if (!kube.wanted.ephemeral()) {
      edit.run();
      scenario.tell("! %s", manifest.fields());
    }
  }

  private void shrink() {
    var now = manifest.fields();
    long bytes = Math.max(1, kube.wanted.volumeBytes() - 1);
    manifest.apply(
        new Fields(bytes, now.storageClass(), random.nextBoolean(), now.replaceUnreachableAfter()));
  }

  private void edit(String what, Fields fields) {
    scenario.tell("! %s: %s", what, fields);
    manifest.apply(fields);
  }

  /** A cluster at rest must not notice that fields are dropped. */
  private void editCarelessly() {
    var now = manifest.fields();
    var before = manifest.read();
    boolean atRest = isAtRest(before);
    edit(
        "careless edit",
        new Fields(
            random.nextBoolean() || !isRecorded() ? now.size() : null,
            random.nextBoolean() ? now.storageClass() : null,
            random.nextBoolean() ? now.allowShrink() : null,
            random.nextBoolean() ? now.replaceUnreachableAfter() : null));
    var after = manifest.read();
    Checks.check(
        !atRest
            || (after.volumeBytes() == before.volumeBytes()
                && after.storageClass().equals(before.storageClass())
                && after.replaceUnreachableAfter().equals(before.replaceUnreachableAfter())),
        "an omission changes %s to %s",
        before,
        after);
  }

  /** The default size of a new cluster is not of the model's order of magnitude. */
  private boolean isRecorded() {
    return kube.status.volumes().isPresent();
  }

  private boolean isAtRest(Wanted wanted) {
    var operator = scenario.operator;
    return operator.last != null
        && operator.last.holds(Condition.Type.READY)
        && operator.lastFacts.wanted().equals(wanted)
        && operator.lastFacts.recorded().volumes().equals(operator.last.summary().volumes());
  }

  private void request() {
    var truth = scenario.raft.truth();
    if (truth != null) {
      var member = pick(truth.members());
      scenario.tell("! replace pod %d", member.ordinal());
      manifest.replacedMember = member.id();
    }
  }

  private void kill(Machine machine) {
    if (machine.unreachableSince.isEmpty()
        && kube.podsOn(machine).stream().allMatch(pod -> scenario.spare(pod.ordinal))) {
      kube.strand(machine);
      scenario.tell("! %s", machine);
    }
  }

  private void revive(Machine machine) {
    if (machine.unreachableSince.isPresent()) {
      kube.revive(machine);
      scenario.tell("! %s back", machine);
    }
  }

  private void deleteNode(Machine machine) {
    if (machine.unreachableSince.isPresent() && !kube.wanted.ephemeral()) {
      machine.deleted = true;
      kube.podsOn(machine).forEach(pod -> kube.pods.remove(pod.ordinal));
      scenario.tell("! %s", machine);
    }
  }

  /** The time in maintenance does not count. */
  private void cordon(Machine machine, boolean cordoned) {
    if (machine.cordoned != cordoned) {
      machine.cordoned = cordoned;
      machine.unreachableSince =
          machine.unreachableSince.map(since -> cordoned || machine.deleted ? since : kube.now);
      scenario.tell("! %s: cordon %s", machine, cordoned);
    }
  }

  private void upgradeOperator() {
    var wanted = manifest.read();
    boolean moving =
        kube.status.operation().filter(o -> o.kind() == Operation.Kind.MOVE).isPresent();
    if (isAtRest(wanted) && !wanted.ephemeral() && random.nextBoolean()) {
      manifest.inheritClass(wanted.storageClass().equals("fast") ? ModelKube.FIXED_CLASS : "fast");
      kube.claims.values().forEach(claim -> claim.mayGo = false);
    }
    // That operator has defaults for these, so its manifests have them.
    var now = manifest.fields();
    manifest.apply(
        new Fields(
            wanted.ephemeral() ? null : Long.valueOf(wanted.volumeBytes()),
            now.storageClass(),
            null,
            manifest
                .replaceUnreachableAfter()
                .map(time -> time.toSeconds() + "s")
                .orElse("never")));
    manifest.upgradeOperator();
    scenario.tell("! upgrade%s: %s", moving ? " in the middle of a move" : "", manifest.fields());
  }

  /** Does what the conditions name, once the operator has long waited for it. */
  void followAdvice() {
    var decision = scenario.operator.last;
    roundsWaited = decision.step() instanceof Step.Wait ? roundsWaited + 1 : 0;
    if (roundsWaited < ROUNDS_BEFORE_ADVICE) {
      return;
    }
    roundsWaited = 0;
    var said = decision.conditions().toString();
    var misplaced = DELETE_POD.matcher(said);
    if (Stream.of("is cordoned", "is never", "can only wait")
        .anyMatch(text -> follows(said, text))) {
      kube.machines.all.forEach(this::revive);
    }
    if (follows(said, "its new volume would be smaller")) {
      var now = manifest.fields();
      manifest.apply(
          new Fields(
              kube.wanted.volumeBytes(), now.storageClass(), true, now.replaceUnreachableAfter()));
    }
    if (follows(said, "add one")) {
      kube.machines.add().staticVolumes = 1;
    }
    if (follows(said, ModelMachines.UNSCHEDULABLE)) {
      makeRoom();
    }
    if (follows(said, "kubectl delete") && misplaced.find()) {
      makeRoom();
      kube.loseVolume(Integer.parseInt(misplaced.group(1)), true);
    }
  }

  private boolean follows(String said, String advice) {
    if (said.contains(advice)) {
      scenario.tell("! advice: %s", advice);
    }
    return said.contains(advice);
  }

  private void makeRoom() {
    if (kube.wanted.storageClass().equals(ModelKube.MISSING_CLASS)) {
      editVolumes(() -> manifest.setClass(CLASSES.getFirst()));
    }
    kube.machines.add();
    for (var machine : kube.machines.all) {
      machine.full = false;
      machine.staticVolumes++;
      cordon(machine, machine.cordoned && machine.unreachableSince.isPresent());
    }
  }
}
