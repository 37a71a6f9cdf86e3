package dev.kelvin.backup.primary;

import static dev.kelvin.store.model.JournalPositions.isBefore;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.primary.ModelCluster.Change;
import dev.kelvin.proto.standby.Demotion;
import dev.kelvin.proto.standby.Origin;
import dev.kelvin.proto.standby.PrimaryRecord;
import dev.kelvin.proto.standby.Promotion;
import dev.kelvin.store.model.Standbys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * One round of each command at one site, with one destination. The decisions are the real ones, and
 * the transport of changes is a model.
 */
@NullMarked
final class ModelCommands {
  private final World world;
  private final int at;
  private final ModelDestination destination;
  private final Site site;
  private final RecordWatch watch;

  /** The destination passes for the given one. The last site has its own names for the servers. */
  ModelCommands(World world, int at, ModelDestination destination, ModelDestination named) {
    this.world = world;
    this.at = at;
    this.destination = destination;
    site = world.site(at);
    watch = world.watch(destination, named.place, named.endpoint + (at == 2 ? "-alias" : ""));
  }

  /** The backup agent. The plain backups of other databases are left out. */
  void backUp() throws IOException {
    var verdict = watch.look(site);
    var cluster = world.at(at);
    if (!cluster.standing(0).hasRoleOf(verdict.cluster()) || !cluster.member()) {
      return;
    }
    var stored = destination.stored(cluster.timelineId());
    boolean behind =
        !stored.isEmpty() && !isBefore(stored.getLast().position(), cluster.position());
    if (verdict.duty() == RecordWatch.Duty.CONFIRM
        || (world.mistake == Mistake.STORED_BY_POSITION
            && behind
            && cluster.role().getHandedOver())) {
      confirm(cluster);
    } else if (verdict.duty() == RecordWatch.Duty.STORE
        && (ModelCluster.isPrefix(stored, cluster.history()) || !behind)) {
      // A cluster that was set back goes on after a gap, once it has passed its backup.
      if (!ModelCluster.isPrefix(stored, cluster.history())) {
        destination.withGaps.add(cluster.timelineId());
      }
      destination.timelines.put(cluster.timelineId(), cluster.history());
      world.turns.pause();
      if (ModelCluster.isPrefix(cluster.history(), world.at(at).history())
          && destination.stored(cluster.timelineId()).equals(cluster.history())) {
        confirm(cluster);
      }
    }
  }

  /** Fails with what the backup agent warns of. */
  void requireNoWarning() throws IOException {
    var warning = watch.look(site).warning();
    require(warning.isEmpty(), warning.map(Condition::message).orElse(""));
  }

  private void confirm(ModelCluster cluster) {
    var stored = destination.stored(cluster.timelineId());
    assertTrue(
        ModelCluster.isPrefix(cluster.history(), stored)
            || destination.withGaps.contains(cluster.timelineId()),
        "the cluster is told that the backup has its changes");
    if (Standbys.hasOwnChanges(world.at(at).journal())
        && ModelCluster.isPrefix(cluster.history(), world.at(at).history())) {
      world.set(at, world.at(at).hold(destination.place, cluster.position()));
    }
  }

  void demote() {
    site.demote(Demotion.newBuilder().setIfBackedUp(true).build());
  }

  /** A notice ends it as a failure does. */
  void follow(long wantedId) throws IOException {
    if (site.standing().isPrimary() && watch.look(site).cluster().isPrimary()) {
      site.demote(Demotion.newBuilder().setIfNew(true).build());
    }
    var notice = replicate(wantedId);
    require(notice.isEmpty(), notice.map(Condition::message).orElse(""));
  }

  private Optional<Condition> replicate(long wantedId) throws IOException {
    var verdict = watch.look(site);
    var standby = verdict.cluster();
    var listed = world.ask(destination, () -> new LinkedHashMap<>(destination.listedTimelines));
    if (standby.isPrimary()) {
      return Optional.empty();
    }
    if (verdict.records().isOpenTo(standby)) {
      var timelineId =
          standby.hasData()
              ? standby.timelineId()
              : listed.keySet().stream().findFirst().orElse(0L);
      require(listed.containsKey(timelineId), "there is no backup");
      watch.begin(site, verdict, timelineId);
      return replicate(wantedId);
    }
    var course = course(verdict, wantedId);
    var changes = listed.getOrDefault(course.timelineId(), List.of());
    require(
        !changes.isEmpty(),
        "there is no backup; " + course.notice().map(Condition::message).orElse(""));
    var cluster = world.at(at);
    if (!cluster.standing(0).hasRoleOf(standby) || !cluster.position().equals(standby.position())) {
      throw new World.NoAnswerException();
    }
    if (course.way() == Course.Way.REPLAY && ModelCluster.isPrefix(cluster.history(), changes)) {
      world.set(at, cluster.replay(changes));
    } else if (course.way() == Course.Way.COPY
        || (course.way() == Course.Way.REPLAY
            && isBefore(cluster.position(), changes.getLast().position()))) {
      copy(cluster, course.timelineId(), changes);
    } else if (course.way() == Course.Way.REPLAY) {
      require(ModelCluster.isPrefix(changes, cluster.history()), "the backup has another history");
    }
    return course.notice();
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new BackupException(Reason.NO_BACKUP, otherwise);
    }
  }

  private Course course(RecordWatch.Verdict verdict, long wantedId) throws IOException {
    var cluster = world.at(at);
    var described = new ArrayList<Long>();
    try {
      return Course.of(verdict, wantedId, (origin, _) -> describe(cluster, origin, described));
    } catch (BackupException e) {
      if (String.valueOf(e.getMessage()).contains("discard")) {
        // After an old disk, the cluster cannot know where its history has left that of the
        // primary.
        boolean all = described.isEmpty() || world.setBack.contains(at);
        var lost = all ? cluster.writes() : described;
        world.named.addAll(lost);
        world.namedByOwner.addAll(lost);
      }
      throw e;
    }
  }

  private Optional<String> describe(ModelCluster cluster, Origin origin, List<Long> described) {
    var later =
        cluster.history().stream()
            .filter(change -> change.write() != 0)
            .filter(change -> isBefore(Succession.positionOf(origin), change.position()))
            .toList();
    if (world.mistake == Mistake.ONLY_KEYS_ARE_NAMED
        && cluster.revision() == origin.getRevision()) {
      return Optional.empty();
    }
    later.stream().map(Change::write).forEach(described::add);
    return Optional.of(described.toString())
        .filter(_ -> !later.isEmpty() || destination.withGaps.contains(cluster.timelineId()));
  }

  private void copy(ModelCluster cluster, long timelineId, List<Change> changes) {
    require(
        changes.getLast().position().getRevision() >= cluster.revision(),
        "no snapshot has reached this standby; follow with a new cluster");
    if (cluster.member() && Standbys.hasOwnChanges(cluster.journal())) {
      var kept = destination.stored(timelineId).stream().map(Change::write).toList();
      for (var change : cluster.history()) {
        assertTrue(
            change.write() == 0
                || change.author() != cluster.id()
                || kept.contains(change.write())
                || world.namedByOwner.contains(change.write()),
            "a cluster discards the write " + change.write() + " without naming it");
      }
    }
    world.set(at, cluster.copy(timelineId, changes));
  }

  void promote() throws IOException {
    if (!site.standing().isFenced()) {
      replicate(0);
    }
    new Takeover(watch, site).switchOver(Promotion.getDefaultInstance());
  }

  void failOver() throws IOException {
    var takeover = new Takeover(watch, site);
    boolean checked = takeover.checkDestination().isEmpty();
    var before = site.standing();
    var listed = destination.listed(before.timelineId());
    if (!before.isPrimary() && !before.isFenced() && world.mistake != Mistake.IMPATIENT_FAILOVER) {
      try {
        checked &= replicate(0).isEmpty();
      } catch (BackupException e) {
        checked = false;
      }
    }
    var standby = site.standing();
    if (standby.isPrimary() || !standby.hasData()) {
      return;
    }
    if (checked
        && !world.forced
        && standby.hasRoleOf(before)
        && !standby.hasOwnChanges()
        && !standby.isFenced()
        && !listed.isEmpty()) {
      assertFalse(
          isBefore(standby.position(), listed.getLast().position()),
          "a failover leaves changes in the backup, and does not say so");
    }
    var home = standby.state().getRecord().getHome().getPlace();
    // A failover through a destination without a say must be refused, and so counts as no force.
    world.forced |=
        !standby.hasHome() || home.equals(destination.place) || !before.hasRoleOf(standby);
    takeover.failOver(standby, Promotion.getDefaultInstance());
  }

  void move() throws IOException {
    new Takeover(watch, site).move();
  }

  /** Replaces the cluster by one that is restored from the destination, if that has a backup. */
  void restore(boolean chosen, boolean copy) throws IOException {
    var records = watch.records().read();
    long timelineId =
        records
            .current()
            .map(PrimaryRecord::getTimelineId)
            .filter(destination.listedTimelines::containsKey)
            .or(() -> destination.listedTimelines.keySet().stream().findFirst())
            .orElse(0L);
    var all = destination.listed(timelineId);
    var cluster = ModelCluster.empty(world.tick());
    if (!all.isEmpty()) {
      var changes = all.subList(0, chosen ? 1 + world.random.nextInt(all.size()) : all.size());
      var end = changes.getLast();
      var primary = records.primaryOfRestore(end.role());
      if (primary.isEmpty() || copy) {
        cluster = cluster.cloneOf(timelineId, changes, world.nextRevision());
      } else if (world.mistake == Mistake.RESTORE_OPENS) {
        cluster = cluster.cloneOf(timelineId, changes, world.nextRevision()).asMember();
      } else {
        var role =
            Succession.roleOfRestore(primary.get(), end.role(), timelineId, end.position(), chosen);
        cluster = cluster.mirror(changes, role.build());
      }
    }
    world.replace(at, cluster);
  }
}
