package dev.kelvin.backup.writer;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.kelvin.backup.JsonOutput;
import dev.kelvin.backup.WorkDirectory;
import dev.kelvin.backup.repository.Bundler;
import dev.kelvin.backup.repository.Codec;
import dev.kelvin.backup.repository.DigestObject;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.TargetSettings;
import dev.kelvin.backup.storage.DirectoryTarget;
import dev.kelvin.client.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A writer to a directory that works only when it is told to, so that a test knows its parts. */
public final class SteppedWriter implements AutoCloseable {
  private final Repository repository;
  private final Cluster cluster;
  private final Hold hold = new Hold();
  private final TargetWatch watch;
  private final Follower follower;
  private final WriterState state;
  private final Supplier<Upkeep> upkeep;

  /** Takes the first snapshot. */
  public SteppedWriter(Path target, Client client, String... recipients) throws IOException {
    repository =
        new Repository(
            new DirectoryTarget(target),
            new Codec(Optional.empty()),
            new WorkDirectory(Files.createTempDirectory(target.getParent(), "work")));
    cluster = new Cluster(client);
    var id = target.resolve("target-id");
    if (Files.notExists(id)) {
      // All share one hold, because a cluster takes only a few.
      Files.writeString(id, "shared");
    }
    var daily = new Schedule("", "@daily", ZoneOffset.UTC);
    var settings = new TargetSettings(recipients.length == 0 ? null : List.of(recipients), null);
    var policy = new Policy(daily, Optional.of(daily), settings, true);
    state = new WriterState(daily, hold, _ -> {});
    watch = new TargetWatch(repository, state, settings);
    follower =
        new Follower(repository, state, hold, policy, watch, new RoleWatch(repository, state));
    upkeep = () -> new Upkeep(repository, state, policy, watch);
    upload();
  }

  public Repository repository() {
    return repository;
  }

  public void upload() throws IOException {
    follower.step(cluster, false);
  }

  /** Uploads a part even if nothing has changed, as a writer does once a minute. */
  public void heartbeat() throws IOException {
    follower.step(cluster, true);
  }

  /** Takes a snapshot, as on schedule. */
  public void snapshot() throws IOException {
    Upkeep.saveSnapshot(
        cluster, repository, state.catalog().orElseThrow(), state, DigestObject.Occasion.LATER);
  }

  /** Does what a writer would do in the next minute. */
  public void lookAtTarget() throws IOException {
    var catalog = state.catalog().orElseThrow();
    watch.look(catalog);
    upkeep.get().snapshotIfDue(cluster, catalog);
  }

  /** Runs the scheduled test. All changes must be uploaded. Returns the writer's status. */
  public JsonObject test() throws IOException {
    upkeep.get().testIfDue(cluster, state.catalog().orElseThrow());
    return status();
  }

  public JsonObject status() {
    return JsonParser.parseString(JsonOutput.of(state.status())).getAsJsonObject();
  }

  /** Lets the cluster forget what this writer has uploaded. */
  public void moveHold() {
    hold.renew(cluster);
  }

  /** As {@link #moveHold()}, for a thread beside that of the uploads. */
  public void moveHold(Client own) {
    hold.renew(new Cluster(own));
  }

  /** Does what a writer would do in the next hour. */
  public void merge() throws IOException {
    Bundler.merge(
        repository,
        repository.timelines().getLast(),
        Instant.now().plus(Duration.ofHours(1)),
        _ -> {});
  }

  @Override
  public void close() {
    repository.work().close();
  }
}
