package dev.kelvin.backup.standby;

import com.google.protobuf.UnsafeByteOperations;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.backup.restore.RestoredStore;
import dev.kelvin.client.Client;
import dev.kelvin.client.StandbyMethods;
import dev.kelvin.proto.standby.InstallRequest;
import dev.kelvin.proto.standby.StandbyStatus;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Replaces the data of a standby by a snapshot. The standby keeps its old data until the end. */
@NullMarked
record SnapshotCopy(Repository repository, Client client, Consumer<String> log) {
  private static final int PART_BYTES = 512 << 10;

  /**
   * Copies the last of some snapshots that can be used.
   *
   * @throws BackupException if there is none
   */
  void run(Standing standby, Timeline timeline, List<BackupObject> snapshots) throws IOException {
    var failures = new ArrayList<BackupException>();
    for (var snapshot : snapshots.reversed()) {
      try (var file = repository.work().file()) {
        int leases;
        try {
          leases = RestoredStore.unpack(repository, timeline, snapshot, file.path());
        } catch (BackupException e) {
          e.rethrowUnless(Reason.DAMAGED, Reason.WRONG_IDENTITY);
          failures.add(e);
          continue;
        }
        failures.forEach(failure -> log.accept(String.valueOf(failure.getMessage())));
        send(standby, snapshot, file.path(), leases);
        return;
      }
    }
    throw failures.getFirst();
  }

  /** The group is named after the snapshot, so a copy goes on where another process has left it. */
  private void send(Standing standby, BackupObject snapshot, Path file, int leases)
      throws IOException {
    long group = HexFormat.fromHexDigitsToLong(snapshot.checksum(), 0, 16) | 1;
    long sizeBytes = Files.size(file);
    int parts = Math.toIntExact(Math.ceilDiv(sizeBytes, PART_BYTES));
    // The requests name the state that was to be replaced, which may have changed by now.
    var status = Standing.of(client).status();
    var staged = status.getStaged();
    int first = staged.getGroup() == group ? staged.getParts() : 0;
    requireRoom(status, 2 * sizeBytes - (long) first * PART_BYTES, leases);

    try (var in = Files.newInputStream(file)) {
      in.skipNBytes(Math.min(sizeBytes, (long) first * PART_BYTES));
      for (int part = first; part < parts; part++) {
        var request = standby.request().setGroup(group).setPart(part);
        request
            .getMirrorBuilder()
            .setSnapshotPart(UnsafeByteOperations.unsafeWrap(in.readNBytes(PART_BYTES)));
        client.call(StandbyMethods.REPLAY, request.build());
      }
    }
    client.call(
        StandbyMethods.INSTALL,
        InstallRequest.newBuilder()
            .setTimelineId(standby.state().getTimelineId())
            .setGroup(group)
            .setParts(parts)
            .setSizeBytes(sizeBytes)
            .build());
    log.accept("copied the snapshot at " + snapshot.extent().end());
  }

  private static void requireRoom(StandbyStatus status, long bytes, int leases) {
    if (status.getRoomBytes() >= 0 && status.getRoomBytes() < bytes) {
      throw new BackupException(
          Reason.CLUSTER_REFUSED,
          "a copy needs %s on the disk of each member, twice the size of the snapshot, and there are %s; give the members larger volumes"
              .formatted(Bytes.size(bytes), Bytes.size(status.getRoomBytes())));
    }
    if (leases > status.getMaxLeases()) {
      throw new BackupException(
          Reason.CLUSTER_REFUSED,
          "the primary has %d leases, and the standby has room for %d; give its members more memory"
              .formatted(leases, status.getMaxLeases()));
    }
  }
}
