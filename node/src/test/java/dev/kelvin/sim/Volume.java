package dev.kelvin.sim;

import dev.kelvin.amnesia.WitnessFile;
import dev.kelvin.log.Disk;
import dev.kelvin.log.DurableLog;
import dev.kelvin.log.LogConfig;
import dev.kelvin.log.SimDisk;
import dev.kelvin.proto.amnesia.Abstention;
import dev.kelvin.proto.amnesia.Watermark;
import dev.kelvin.proto.amnesia.WitnessRecord;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.HardState;
import dev.kelvin.sim.Histories.Applied;
import dev.kelvin.store.Store;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.MemberChangeCodec;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** What one member keeps over its lives: the log's disk and the store's directory. */
final class Volume {
  /** Small segments and next to no cache, so that rolling, dropping and reading back happen. */
  private final LogConfig logConfig;

  private final World world;
  private final String node;
  private final long member;

  /** The last entry that the store has applied. */
  private Applied tip;

  /** By the path of a snapshot that has arrived, its last entry. */
  private final Map<String, Applied> arrived = new HashMap<>();

  private final SimDisk disk;
  private final UnsyncedWatch watch;
  private final Disk seen;
  private final Stores.Directory directory;
  private final Sabotage.Memory memory = new Sabotage.Memory();

  Volume(String node, World world, long member) {
    this.world = world;
    this.member = member;
    this.node = node;
    this.tip = world.histories().root;
    int number = world.nextVolume();
    this.disk = new SimDisk(world.seeds().of("disk " + number).nextLong());
    var salts = world.seeds().of("salts " + number);
    this.logConfig = new LogConfig(6 << 10, 2 << 10, 1, salts::nextLong);
    this.watch = new UnsyncedWatch(disk);
    this.seen = world.sabotage().disk(node, watch);
    this.directory = world.stores().directory(number);
  }

  /** Writes the log of a new cluster with this first member. */
  void found(Member first, long clusterId) {
    var command =
        CommandCodec.standard()
            .encode(
                CommandKind.MEMBER,
                member,
                0,
                0,
                MemberChangeCodec.encode(new MemberChange.Found(clusterId, first)));
    var hardState = new HardState(1, member, 1);
    try (var log = DurableLog.create(seen, logConfig, hardState, 0, 0)) {
      log.append(null, List.of(new Entry(1, 1, EntryKind.MEMBERSHIP, command)));
      log.sync();
    }
  }

  /** Makes the empty log of a member that others will feed. */
  void follow() {
    DurableLog.create(seen, logConfig, HardState.EMPTY, 0, 0).close();
  }

  /** Makes the empty log of a member that has set another history aside. */
  void followAgain(long abstentionId) {
    follow();
    try (var witnessFile = openWitnessFile()) {
      witnessFile.abstain(abstentionId, Abstention.Cause.OTHER_HISTORY);
    }
  }

  WitnessFile openWitnessFile() {
    return WitnessFile.open(watch);
  }

  DurableLog openLog(BooleanSupplier acceptsLostEnd) {
    var log = DurableLog.open(seen, logConfig, acceptsLostEnd);
    world.sabotage().restarted(log);
    return log;
  }

  /** What the member has stored of itself and the others. Looking changes nothing. */
  WitnessRecord witnessRecord() {
    var copy = new SimDisk(0);
    copyFiles(disk, copy, WitnessFile.NAME::equals);
    try (var witnessFile = WitnessFile.open(copy)) {
      return witnessFile.record();
    }
  }

  Watermark lastRun() {
    var runs = witnessRecord().getRunsList();
    return runs.isEmpty() ? Watermark.getDefaultInstance() : runs.getLast();
  }

  /**
   * @param running the store of the process that uses this volume; null for none
   */
  Volume copy(Store running) {
    var copy = new Volume(node, world, member);
    copyFiles(disk, copy.disk, _ -> true);
    copy.directory.copyFrom(directory, running);
    copy.tip = tip;
    return copy;
  }

  private static void copyFiles(SimDisk from, SimDisk to, Predicate<String> wanted) {
    try {
      for (var name : to.list().stream().filter(wanted).toList()) {
        to.delete(name);
      }
      for (var name : from.list().stream().filter(wanted).toList()) {
        try (var file = to.create(name)) {
          file.write(ByteBuffer.wrap(from.bytes(name)), 0);
          file.force();
        }
      }
      to.sync();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Only the log goes back. */
  void takeLogOf(Volume copy) {
    calm();
    copyFiles(copy.disk, disk, name -> !name.equals(WitnessFile.NAME));
  }

  /** Returns false if that would leave no log, or if nothing names the segment yet. */
  boolean loseNewestSegment() {
    var segments = disk.list().stream().filter(name -> name.endsWith(".seg")).toList();
    var number = segments.getLast().replace(".seg", "-");
    if (segments.size() < 2 || disk.list().stream().noneMatch(name -> name.startsWith(number))) {
      return false;
    }
    calm();
    copyFiles(new SimDisk(0), disk, segments.getLast()::equals);
    return true;
  }

  void loseVote() {
    try (var log = openLog(() -> false)) {
      log.append(new HardState(log.hardState().term(), 0, log.hardState().commit()), List.of());
      log.sync();
    }
  }

  Applied tip() {
    return tip;
  }

  void applied(Entry entry) {
    tip = world.histories().apply(tip, entry, node);
    world.oracle().ifPresent(oracle -> oracle.applied(tip));
  }

  void installed(StateMachine.Snapshot snapshot) {
    tip = arrived.remove(snapshot.path());
  }

  /**
   * @param codec of the release that opens it
   */
  Store openStore(CommandCodec codec) {
    var store = world.stores().open(directory, codec);
    tip = tip.at(store.applied().index());
    return store;
  }

  Sabotage.Memory memory() {
    return memory;
  }

  /** Lets so many disk operations of the log pass; the power fails at the next. */
  void cutPowerIn(int operations) {
    disk.failAfter(operations);
  }

  void calm() {
    disk.failAfter(Long.MAX_VALUE);
  }

  /** The power failed: what was not synced is lost, torn, or there by luck. */
  void losePower() {
    disk.crash();
    switch (watch.lookAfterCrash()) {
      case LOST -> world.tally().count(SimEvent.UNSYNCED_LOST);
      case TORN -> world.tally().count(SimEvent.UNSYNCED_TORN);
      case KEPT -> {}
    }
  }

  /** Copies a snapshot that another member made into this volume; returns where it is. */
  String copySnapshot(StateMachine.Snapshot snapshot, Volume from) {
    var path = directory.copy(snapshot.path());
    arrived.put(path, from.tip.at(snapshot.meta().index()));
    return path;
  }

  /** Whether that is the power failing in the midst of the log's work. */
  static boolean powerLoss(Throwable e) {
    for (; e != null; e = e.getCause()) {
      if (e instanceof SimDisk.PowerLoss) {
        return true;
      }
    }
    return false;
  }
}
