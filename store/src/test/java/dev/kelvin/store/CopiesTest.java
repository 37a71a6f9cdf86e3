package dev.kelvin.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kelvin.format.Feature;
import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.history.ChangesRequest;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.proto.users.AuthCommand;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.model.JournalPositions;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.StateMachine.Snapshot;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.snapshot.EtcdSnapshots;
import dev.kelvin.store.snapshot.NewCluster;
import dev.kelvin.store.snapshot.Restoration;
import dev.kelvin.store.snapshot.SnapshotExport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every way of copying a store, at random moments of random histories, against a model. The
 * memtables are so small that a flush is nearly always under way.
 */
class CopiesTest {
  private static final int SEEDS = Integer.getInteger("kelvin.copies.seeds", 2);
  private static final int COMMANDS = 400;
  private static final long CLUSTER = 7;
  private static final Member MEMBER =
      new Member(1, "a", List.of("a:1"), List.of(), false, 1, Feature.NEWEST_COMMAND_VERSION);
  private static final RangeRequest ALL = Feed.range("\0", "\0");
  private static final StoreConfig CONFIG =
      new StoreConfig(
          1 << 20,
          192 << 10,
          1 << 20,
          8 << 10,
          4,
          4,
          4,
          600,
          true,
          CommandCodec.standard(),
          MemoryPlan.PROCESS);

  @TempDir Path directory;

  /** What clients can read. */
  private record State(
      long revision,
      List<KeyValue> keys,
      Map<Long, Long> ttlSeconds,
      Map<Long, List<ByteString>> leaseKeys,
      Set<String> users) {
    static State of(Reader store) {
      var range = (RangeResponse) ((Outcome.Done) Cursors.range(store, ALL)).response();
      return new State(
          store.revision(),
          range.getKvsList(),
          store.leases().stream().collect(Collectors.toMap(Lease::id, Lease::ttl)),
          store.leases().stream()
              .collect(Collectors.toMap(Lease::id, lease -> store.leaseKeys(lease.id()).keys())),
          store.auth().users().stream().map(user -> user.getName()).collect(Collectors.toSet()));
    }

    static State of(Model model, Set<String> users) {
      var leases = model.leases().values();
      return new State(
          model.revision(),
          ((RangeResponse) ((Outcome.Done) model.range(ALL)).response()).getKvsList(),
          leases.stream().collect(Collectors.toMap(Lease::id, Lease::ttl)),
          leases.stream().collect(Collectors.toMap(Lease::id, lease -> model.keys(lease.id()))),
          Set.copyOf(users));
    }

    @Override
    public String toString() {
      return "revision %d with %d keys, leases %s, users %s"
          .formatted(revision, keys.size(), ttlSeconds, users);
    }
  }

  /** The commands of a history, and the model's state after each. */
  private record History(List<MessageLite> commands, List<State> states) {
    static History draw(Random random) {
      var requests = new RandomRequests(random, 5, 6, -1);
      var model = new Model();
      var users = new HashSet<String>();
      var history = new History(new ArrayList<>(), new ArrayList<>());
      history.states.add(State.of(model, users));
      for (int i = 0; i < COMMANDS; i++) {
        var command =
            switch (random.nextInt(12)) {
              case 0 -> userChange("user" + random.nextInt(5), users);
              case 1, 2 -> largeTransaction(random, requests.lease());
              case 3 -> Feed.delete("many/" + random.nextInt(4), "many/" + random.nextInt(10));
              default -> requests.command(model.revision());
            };
        if (!(command instanceof AuthCommand)) {
          model.run(command);
        }
        history.commands.add(command);
        history.states.add(State.of(model, users));
      }
      return history;
    }

    private static AuthCommand userChange(String name, Set<String> users) {
      var command = AuthCommand.newBuilder();
      if (users.add(name)) {
        command.getUserAddBuilder().setName(name).getOptionsBuilder().setNoPassword(true);
      } else {
        users.remove(name);
        command.getUserDeleteBuilder().setName(name);
      }
      return command.build();
    }

    private static TxnRequest largeTransaction(Random random, long lease) {
      var txn = TxnRequest.newBuilder();
      int first = random.nextInt(700);
      long attached = random.nextBoolean() ? lease : 0;
      for (int key = first + 20 + random.nextInt(280); key > first; key--) {
        txn.addSuccessBuilder()
            .setRequestPut(Feed.put("many/" + key, "v".repeat(random.nextInt(400)), attached));
      }
      return txn.build();
    }
  }

  /** A way to copy a store. It takes the copy now, and opens it when asked. */
  private interface Way {
    Callable<State> copy(Store source) throws IOException;
  }

  private record Copy(String way, int earliest, int latest, Callable<State> state) {}

  static IntStream seeds() {
    return IntStream.range(0, SEEDS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachCopyHasAStateOfTheTimeWhileItWasMade(int seed) throws Exception {
    var random = new Random(seed);
    var history = History.draw(random);
    var ways =
        List.<Map.Entry<String, Way>>of(
            Map.entry("for a member", this::forMember),
            Map.entry("as a file", source -> founded(save(source, SnapshotExport.Format.NATIVE))),
            Map.entry("for etcd", source -> founded(save(source, SnapshotExport.Format.ETCD))),
            Map.entry("converted", this::converted),
            Map.entry("with a digest", this::withDigest));
    var copies = new ArrayList<Copy>();
    try (var store = open();
        var copier = Executors.newSingleThreadExecutor()) {
      var feed = new Feed(store);
      feed.run(new MemberChange.Found(CLUSTER, MEMBER));
      feed.run(SwitchFormatRequest.newBuilder().setClusterFormat(2).build());
      feed.run(HoldRequest.newBuilder().setClusterId(CLUSTER).setName("test").build());
      var first = save(store, SnapshotExport.Format.NATIVE);
      var positions = new ArrayList<>(List.of(position(store)));
      var applied = new AtomicInteger();
      var running = new ArrayList<Future<Copy>>();
      for (var command : history.commands) {
        feed.run(command);
        store.housekeep();
        positions.add(position(store));
        applied.incrementAndGet();
        // A large command is most likely to leave a flush behind.
        if (random.nextInt(command.getSerializedSize() > CONFIG.writeBytes() ? 4 : 80) == 0) {
          var way = ways.get(running.size() % ways.size());
          Callable<Copy> copy =
              () -> {
                int earliest = applied.get();
                var state = way.getValue().copy(store);
                return new Copy(
                    way.getKey(), earliest, Math.min(applied.get() + 1, COMMANDS), state);
              };
          running.add(copier.submit(copy));
          // Half of the copies have the store to themselves, but for the flush of its last command.
          if (random.nextBoolean()) {
            running.getLast().get();
          }
        }
      }
      for (var copy : running) {
        copies.add(copy.get());
      }
      for (int i = 0; i < 4; i++) {
        int step = random.nextInt(COMMANDS);
        copies.add(new Copy("replayed", step, step, replayed(first, store, positions.get(step))));
      }
    }
    for (var copy : copies) {
      var state = copy.state.call();
      var possible = history.states.subList(copy.earliest, copy.latest + 1);
      assertTrue(
          possible.contains(state),
          () -> "the copy %s has %s, and none of %s".formatted(copy.way, state, possible));
    }
  }

  private static JournalPosition position(Store store) {
    return store.historyStatus().getNow().getPosition();
  }

  private Path folder() throws IOException {
    return Files.createTempDirectory(directory, "");
  }

  private Store open() throws IOException {
    return Store.open(FileStoreDirectory.open(folder()), CONFIG);
  }

  private Callable<State> forMember(Store source) throws IOException {
    var snapshot = source.checkpoint();
    var member = FileStoreDirectory.open(folder());
    var received = Files.move(Path.of(snapshot.path()), Path.of(member.fresh()));
    return () -> {
      try (var store = Store.open(member, CONFIG)) {
        store.install(new Snapshot(snapshot.meta(), received.toString()));
        return State.of(store);
      }
    };
  }

  private Path save(Store source, SnapshotExport.Format format) throws IOException {
    try (var export = source.export(format, 0, "test")) {
      return write(export);
    }
  }

  private Path write(SnapshotExport export) throws IOException {
    var file = folder().resolve("snapshot.db");
    try (var out = Files.newOutputStream(file)) {
      export.writeTo(out);
    }
    return file;
  }

  private Callable<State> founded(Path file) {
    return () -> {
      var founded = FileStoreDirectory.open(folder());
      new Restoration(file, 0, false)
          .restore(founded, CONFIG, new NewCluster(new MemberChange.Found(9, MEMBER)));
      try (var store = Store.open(founded, CONFIG)) {
        assertEquals(List.of(CLUSTER), store.digest().getProvenance().getClusterIdsList());
        return State.of(store);
      }
    };
  }

  private Callable<State> converted(Store source) throws IOException {
    var file = save(source, SnapshotExport.Format.NATIVE);
    return () -> {
      var converted = file.resolveSibling("etcd.db");
      EtcdSnapshots.convert(file, converted);
      return founded(converted).call();
    };
  }

  private Callable<State> withDigest(Store source) throws IOException {
    try (var export = source.export(SnapshotExport.Format.NATIVE_WITH_DIGEST, 0, "test")) {
      var file = write(export);
      var live = export.status().getDigest();
      return () -> {
        assertEquals(live, SnapshotReplay.found(file, folder()).getDigest());
        return founded(file).call();
      };
    }
  }

  /** As a restore from a backup does it. */
  private Callable<State> replayed(Path snapshot, Store source, JournalPosition limit)
      throws IOException {
    var file = folder().resolve("restored.db");
    try (var replay = new SnapshotReplay(snapshot, folder(), CONFIG);
        var out = Files.newOutputStream(file)) {
      while (JournalPositions.isBefore(replay.position(), limit)) {
        var request = ChangesRequest.newBuilder().setClusterId(CLUSTER).setAfter(replay.position());
        var page = (Outcome.Done) source.history(past -> past.changes(request.build(), 0));
        replay.apply((ChangesResponse) page.response(), limit);
      }
      replay.save(out);
    }
    return founded(file);
  }
}
