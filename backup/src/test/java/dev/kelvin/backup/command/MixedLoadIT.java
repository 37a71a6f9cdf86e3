package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.kelvin.backup.command.EventModel.Keys;
import dev.kelvin.backup.command.WatchingClient.Start;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.client.HistoryMethods;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DefragmentRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.history.HistoryStatusRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * All that members do by themselves, together, against one model: three members on small volumes,
 * with a backup, a standby and tenants. A new feature gets its {@link Work} or its {@link Fault}.
 */
@NullMarked
@Tag("slow")
class MixedLoadIT {
  static final String PASSWORD = "secret";

  private static final long SEED = Long.getLong("kelvin.mixed.seed", new Random().nextInt());
  private static final int MIB = 1 << 20;
  private static final int VOLUME_MIB = 192;
  private static final int SLEEPERS = 200;

  /** What the reserve and the log leave of a volume, a little less. */
  private static final long SPACE_BYTES = VOLUME_MIB * 2L / 3 * MIB;

  /** The other work has its own fault, or needs all members. */
  private static final Set<Work> UNDER_FAULTS =
      EnumSet.of(Work.OVERWRITE, Work.DELETE_AND_UNDO, Work.COMPACT, Work.COMPACT_COUNTING_BACK);

  private enum Work {
    OVERWRITE,
    DELETE_AND_UNDO,
    COMPACT,
    COMPACT_COUNTING_BACK,
    COMPACT_DURING_RESUMPTION,
    DEFRAGMENT,
    ADD_TENANT,
    CATCH_UP_BY_SNAPSHOT,
    FILL_A_FOLLOWER
  }

  private enum Fault {
    NONE,
    RESTART_MEMBER,
    RESTART_STANDBY_AGENT
  }

  @TempDir Path directory;

  private final Random random = new Random(SEED);
  private final EventModel model = new EventModel();
  private final List<WatchingClient> watchers = new ArrayList<>();
  private final List<Site> sites = new ArrayList<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  /** Those of the primary, and of its standby. */
  private volatile List<NodeProcess> members = List.of();

  /** The furthest compaction that has a cause. */
  private long compacted;

  /** A store from a backup knows no deletions before this revision. */
  private long firstKnown;

  private int tenants;
  private int refusedWatches;

  @AfterEach
  void end() {
    threads.shutdownNow();
    watchers.forEach(WatchingClient::close);
    sites.forEach(Site::close);
  }

  @Test
  void nothingThatAMemberDoesByItselfDoesHarm() throws Exception {
    System.out.println("To repeat this run, give -Dkelvin.mixed.seed=" + SEED);
    var works = new ArrayList<>(List.of(Work.values()));
    Collections.shuffle(works, random);
    int early = random.nextInt(3, works.size() - 1);

    var first = new Primary(smallSite());
    first.fill();
    first.addStandby();
    for (var folder : List.of("app", "bulk", "quiet", "wide")) {
      Stream.of(Start.NOW, Start.AT_THE_LIST, Start.AFTER_THE_LIST)
          .forEach(start -> watchers.add(watcher(Keys.in(folder), start)));
    }
    for (var key : List.of("app/0", "quiet/0", "last")) {
      watchers.add(watcher(new Keys(key, ""), Start.AFTER_THE_KEY));
    }
    first.run(works.subList(0, early));

    var promoted = first.failOver();
    promoted.run(List.of(Work.COMPACT_COUNTING_BACK, Work.ADD_TENANT));

    var restored = promoted.restore();
    restored.addStandby();
    restored.run(List.of(Work.COMPACT_COUNTING_BACK));
    restored.run(works.subList(early, works.size()));
    restored.checkCopies();
    assertNotEquals(0, refusedWatches);
  }

  private Site smallSite(String... options) throws IOException {
    var shared = Backup.inDirectory(Files.createTempDirectory(directory, "sites"), "");
    sites.add(new Site(shared, 3, VOLUME_MIB, PASSWORD, options));
    return sites.getLast();
  }

  private WatchingClient watcher(Keys keys, Start start) {
    return new WatchingClient(keys, start, "root", () -> members, random.nextLong());
  }

  /** A cluster while it takes the writes. Its standby is the last of the sites. */
  private final class Primary {
    private final Site site;
    private final ModelWriter writer;

    Primary(Site site) throws IOException {
      this.site = site;
      writer = new ModelWriter(site.client, "main", model, random.nextLong());
      members = site.nodes.all;
      site.startWriter();
    }

    void fill() {
      writer.putAll("quiet/%d", 3, 10);
      writer.putAll("wide/%05d/with-a-name-of-ordinary-length", 12_000, 1);
      // The values and their copies just fit into a volume together.
      writer.putAll(
          "bulk/%04d", (int) (SPACE_BYTES * random.nextDouble(0.43, 0.45) / 100_000), 100_000);
    }

    void addStandby() throws IOException {
      var standby = new Site(site.backup, 1, PASSWORD);
      sites.add(standby);
      standby.startFollower();
      standby.awaitRevision(revision());
      members = Stream.concat(site.nodes.all.stream(), standby.nodes.all.stream()).toList();
    }

    void run(List<Work> works) throws Exception {
      for (var work : works) {
        boolean faultless = site.nodes.all.size() == 1 || !UNDER_FAULTS.contains(work);
        var fault =
            faultless
                ? Fault.NONE
                : List.of(Fault.values()).get(random.nextInt(Fault.values().length));
        System.out.println(work + " with " + fault);
        var done = new AtomicBoolean();
        long seed = random.nextLong();
        var writes = threads.submit(() -> writeSmallValues(done, seed));
        var faulty = threads.submit(() -> cause(fault, new Random(seed)));
        try {
          perform(work);
          faulty.get();
        } finally {
          done.set(true);
        }
        writes.get();
        check();
      }
    }

    private boolean writeSmallValues(AtomicBoolean done, long seed) throws InterruptedException {
      try (var client = site.clientOf("root", PASSWORD)) {
        var small = new ModelWriter(client, "small", model, seed);
        while (!done.get()) {
          small.changeOne("app", 8);
          Thread.sleep(50);
        }
      }
      return true;
    }

    private boolean cause(Fault fault, Random dice) throws Exception {
      Thread.sleep(dice.nextInt(2000));
      switch (fault) {
        case NONE -> {}
        case RESTART_STANDBY_AGENT -> sites.getLast().startFollower();
        case RESTART_MEMBER -> {
          var member = site.nodes.all.get(dice.nextInt(3));
          member.kill();
          member.start().awaitReady();
        }
      }
      return true;
    }

    private void perform(Work work) throws Exception {
      switch (work) {
        case OVERWRITE -> overwrite(random.nextLong(SPACE_BYTES / 4, SPACE_BYTES * 3 / 2));
        case DELETE_AND_UNDO -> deleteAndUndo();
        case COMPACT -> compact(random.nextLong(revision() - 3, revision() + 1));
        case COMPACT_COUNTING_BACK -> compactCountingBack();
        case COMPACT_DURING_RESUMPTION -> compactDuringResumption();
        case DEFRAGMENT -> {
          compact(revision());
          for (var member : site.nodes.all) {
            asRoot(member).maintenance().defragment(DefragmentRequest.getDefaultInstance());
          }
        }
        case ADD_TENANT -> addTenant();
        case CATCH_UP_BY_SNAPSHOT -> catchUpBySnapshot();
        case FILL_A_FOLLOWER -> fillAFollower();
      }
    }

    private void overwrite(long bytes) {
      for (long written = 0; written < bytes; written += 500_000) {
        writer.put("churn/" + random.nextInt(3), 500_000);
      }
    }

    private void deleteAndUndo() throws InterruptedException {
      var bulk = Keys.in("bulk");
      var before = model.live(bulk);
      long last = writer.delete(bulk) - 1;
      Thread.sleep(random.nextInt(3000));

      site.succeeded(site.kelvin("undo", "--prefix", "bulk/", "--at", "" + last, "--yes"));

      var after = writer.list(bulk);
      assertEquals(
          before.stream().map(event -> event.key() + event.valueHash()).toList(),
          after.stream().map(event -> event.key() + event.valueHash()).toList());
      after.forEach(model::add);
    }

    private void compact(long revision) {
      if (!model.isSkipped(revision)) {
        compacted = Math.max(compacted, revision);
      }
      var request = CompactionRequest.newBuilder().setRevision(revision);
      try {
        request.setPhysical(random.nextBoolean());
        ModelWriter.repeat(() -> site.client.call(Method.COMPACT, request.build()));
      } catch (ServerException e) {
        assertEquals(ApiError.COMPACTED.text(), e.getMessage());
      }
    }

    /** As a job does that keeps the last revisions, and knows nothing of skips. */
    private void compactCountingBack() {
      long revision = revision();
      int kept = random.nextInt(20, 300);
      compacted = Math.max(compacted, model.before(revision, kept));
      compact(revision - kept);
    }

    /** Watches of long ranges come back after two puts. Only the later one has outlasted them. */
    private void compactDuringResumption() throws Exception {
      long start = writer.put("last", 1);
      writer.put("wide/z", 1);
      compact(writer.put("wide/z", 1));
      long next = writer.put("last", 1);
      var stream =
          WatchGrpc.newBlockingV2Stub(asRoot(site.nodes.all.getFirst()).kv().getChannel())
              .withDeadlineAfter(Duration.ofMinutes(2))
              .watch();
      for (int i = 0; i < SLEEPERS; i++) {
        var request = WatchRequest.newBuilder();
        request
            .getCreateRequestBuilder()
            .setKey(ByteString.copyFromUtf8("wide/"))
            .setRangeEnd(ByteString.copyFromUtf8("wide0" + i))
            .setStartRevision(start);
        stream.write(request.build());
      }
      for (int created = 0, refused = 0; refused < SLEEPERS; ) {
        var response = stream.read();
        assertEquals(List.of(), response.getEventsList(), "a watch goes on without the first put");
        refused += response.getCanceled() ? 1 : 0;
        if (response.getCreated() && ++created == SLEEPERS) {
          compact(next);
        }
      }
      stream.cancel("done", null);
    }

    /** Its prefix was used before. Its first clients list and read, and then watch. */
    private void addTenant() {
      var name = "shop" + tenants++;
      writer.putAll(name + "/%d", 5, 10);
      writer.delete(new Keys(name + "/2", name + "/9"));
      writer.put("last", 1);
      Stream.of(
              "tenant add %s --prefix %<s/",
              "role add %s",
              "role grant-permission %s readwrite %<s/ --prefix",
              "user add %s:" + PASSWORD,
              "user grant-role %s %<s")
          .forEach(command -> site.succeeded(site.kelvin(command.formatted(name).split(" ", -1))));
      var own = site.nodes.all;
      long seed = random.nextLong();
      try (var lister =
              new WatchingClient(Keys.in(name), Start.AT_THE_LIST, name, () -> own, seed);
          var reader =
              new WatchingClient(
                  new Keys(name + "/0", ""), Start.AFTER_THE_KEY, name, () -> own, seed);
          var client = site.clientOf(name, PASSWORD)) {
        var both = List.of(lister, reader);
        both.forEach(WatchingClient::awaitCreation);
        long last = new ModelWriter(client, name + "/own", model, seed).put(name + "/0", 10);
        for (var watcher : both) {
          watcher.awaitRevision(last);
          assertEquals(0, watcher.check(model, 0));
        }
      }
    }

    /** History has filled the volumes, so the snapshot does not fit beside the old store. */
    private void catchUpBySnapshot() throws InterruptedException {
      overwrite(SPACE_BYTES * 3 / 4);
      var member = site.nodes.all.get(random.nextInt(3));
      awaitCatchUp(member);
      member.kill();
      overwrite(VOLUME_MIB / 6 * MIB);
      member.start();
      awaitCatchUp(member);
    }

    private void fillAFollower() throws Exception {
      compact(revision());
      overwrite(SPACE_BYTES / 8);
      var follower =
          site.nodes.all.stream().filter(node -> !asRoot(node).leads()).findFirst().orElseThrow();
      var volume = Objects.requireNonNull(site.nodes.volumes.get(follower));
      for (long left = volume.usable(); left > 4 * MIB; left /= 2) {
        volume.fill(left);
        Thread.sleep(1500);
      }
      follower.awaitOutput("disk short");
      volume.free();
      assertEquals(compacted, compactRevision());
    }

    private NodeProcess asRoot(NodeProcess node) {
      node.token(site.client.token(node.token()));
      return node;
    }

    /** Its health check has a linearizable read. */
    private static void awaitCatchUp(NodeProcess member) {
      member.await(
          member.name + " caught up",
          Duration.ofMinutes(2),
          () -> member.httpStatus("/health") == 200);
    }

    private long revision() {
      return site.standing().position().getRevision();
    }

    private long compactRevision() {
      return site.client
          .call(HistoryMethods.STATUS, HistoryStatusRequest.getDefaultInstance())
          .getCompactRevision();
    }

    /** No history goes by itself before half of the space is taken, which a snapshot can need. */
    private void checkHistory() {
      long now = compactRevision();
      long storedBytes = model.storedBytes(compacted);
      assertTrue(
          now <= compacted || storedBytes > SPACE_BYTES / 2,
          "compacted up to %d, not %d, with %d bytes".formatted(now, compacted, storedBytes));
      compacted = Math.max(compacted, now);
    }

    private void check() {
      long last = writer.put("last", 1);
      site.nodes.all.forEach(Primary::awaitCatchUp);
      checkHistory();
      for (var watcher : watchers) {
        watcher.awaitRevision(last);
        refusedWatches += watcher.check(model, firstKnown);
      }
    }

    /**
     * The cluster is lost, sometimes with writes that its clients have seen and its backup lacks.
     */
    private void lose() {
      site.kill("run");
      if (random.nextBoolean()) {
        List.of("app/0", "quiet/0", "last").forEach(key -> writer.put(key, 10));
      }
      site.close();
      watchers.forEach(watcher -> refusedWatches += watcher.check(model, firstKnown));
    }

    Primary failOver() throws IOException {
      System.out.println("failover");
      var standby = sites.getLast();
      standby.awaitRevision(revision());
      lose();
      var result =
          JsonParser.parseString(standby.succeeded(standby.promote("--force", "--yes", "--json")))
              .getAsJsonObject();
      model.goBack(
          result.getAsJsonObject("failover").get("revision").getAsLong(),
          result.get("revision").getAsLong());
      return next(standby);
    }

    Primary restore() throws IOException {
      System.out.println("restore");
      var timeline = site.standing().timeline();
      compact(writer.put("last", 1));
      site.saveSnapshot();
      lose();
      var file = directory.resolve("restored.db");
      var result =
          site.backup.ok("restore", "--copy", "--timeline=" + timeline, "--output=" + file);
      var restored = smallSite("--from-snapshot=" + file);
      long last = result.get("revision").getAsLong();
      model.goBack(last, restored.standing().position().getRevision());
      firstKnown = compacted + 1;
      return next(restored);
    }

    /** Clients that have just started come before the first write. */
    private Primary next(Site other) throws IOException {
      var next = new Primary(other);
      long seed = random.nextLong();
      try (var fresh =
          new WatchingClient(
              new Keys("last", ""), Start.AFTER_THE_KEY, "root", () -> other.nodes.all, seed)) {
        fresh.awaitCreation();
        fresh.awaitRevision(next.writer.put("last", 1));
        assertEquals(0, fresh.check(model, 0));
      }
      next.check();
      return next;
    }

    void checkCopies() throws IOException {
      var all = new Keys("a", "z");
      var standby = sites.getLast();
      standby.awaitRevision(revision());
      assertEquals(model.live(all), writer.list(all));
      assertEquals(model.live(all), new ModelWriter(standby.client, "", model, 0).list(all));
      site.backup.ok("verify");
    }
  }
}
