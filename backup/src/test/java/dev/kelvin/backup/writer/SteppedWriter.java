package dev.kelvin.backup.writer;

import dev.kelvin.backup.WorkDirectory;
import dev.kelvin.backup.repository.Bundler;
import dev.kelvin.backup.repository.Codec;
import dev.kelvin.backup.repository.Repository;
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

/** A writer to a directory that works only when it is told to, so that a test knows its parts. */
public final class SteppedWriter implements AutoCloseable {
  private final Repository repository;
  private final Cluster cluster;
  private final Hold hold = new Hold();
  private final Follower follower;

  /** Takes the first snapshot. */
  public SteppedWriter(Path target, Client client, String... recipients) throws IOException {
    repository =
        new Repository(
            new DirectoryTarget(target),
            new Codec(List.of(recipients), Optional.empty()),
            new WorkDirectory(Files.createTempDirectory(target.getParent(), "work")));
    cluster = new Cluster(client);
    // All share one hold, because a cluster takes only a few.
    Files.writeString(target.resolve("target-id"), "shared");
    follower =
        new Follower(
            repository,
            new WriterState(new Schedule("", "@daily", ZoneOffset.UTC), _ -> {}),
            hold,
            true);
    upload();
  }

  public Repository repository() {
    return repository;
  }

  public void upload() throws IOException {
    follower.step(cluster, false);
  }

  /** Lets the cluster forget what this writer has uploaded. */
  public void moveHold() {
    hold.renew(cluster);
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
