package dev.kelvin.migration;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeStreamResponse;
import dev.kelvin.proto.migration.MigrationPhase;
import dev.kelvin.proto.migration.MigrationState;
import dev.kelvin.proto.migration.MigrationStatus;
import dev.kelvin.proto.migration.MigrationStatusRequest;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.command.ReplayRequests;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The Kelvin that gets the data. */
final class Target {
  private static final String SERVICE = "/kelvin.migration.v1.Migration/";
  private static final Method<MigrationStatusRequest, MigrationStatus> STATUS =
      new Method<>(SERVICE + "Status", MigrationStatus.parser(), true, true);

  /** A repetition changes nothing, but can be refused. */
  private static final Method<ReplayRequest, MigrationState> REPLAY =
      new Method<>(SERVICE + "Replay", MigrationState.parser(), true, true);

  private static final Method<RangeRequest, RangeStreamResponse> KEYS =
      new Method<>("KV/RangeStream", RangeStreamResponse.parser(), true, true);

  final Side side;

  Target(Session session) {
    side = new Side("Kelvin", session);
  }

  MigrationStatus status() {
    return side.call(STATUS, MigrationStatusRequest.getDefaultInstance());
  }

  MigrationPhase phase() {
    return status().getState().getPhase();
  }

  static long revision(MigrationStatus status) {
    return status.getHistory().getNow().getPosition().getRevision();
  }

  void send(ReplayRequest.Builder request) {
    side.call(REPLAY, request.build());
  }

  /** Returns a way to go on from a status. */
  ReplayRequests requests(MigrationStatus status, LongSupplier sourceRevision) {
    return new ReplayRequests(
        revision(status),
        () -> ThreadLocalRandom.current().nextLong() | 1,
        request ->
            send(
                request
                    .setSourceClusterId(status.getState().getSourceClusterId())
                    .setSourceRevision(sourceRevision.getAsLong())));
  }

  /** Binds the cluster to an etcd, or makes sure that it is bound to this one. */
  MigrationStatus bind(Source source) {
    long revision = revision(status());
    var header = source.header();
    send(
        ReplayRequest.newBuilder()
            .setSourceClusterId(header.getClusterId())
            .setSourceRevision(header.getRevision()));
    if (header.getRevision() < revision) {
      throw new FailedException(
          Exit.FAILURE,
          "etcd is at revision %d, and Kelvin at %d: one of them was restored. Migrate into a new cluster"
              .formatted(header.getRevision(), revision));
    }
    return status();
  }

  /** Visits all keys of a revision. */
  void keys(long revision, Consumer<KeyValue> visitor) {
    var request =
        RangeRequest.newBuilder()
            .setKey(Side.ALL_KEYS)
            .setRangeEnd(Side.ALL_KEYS)
            .setRevision(revision)
            .build();
    side.ask(
        client -> {
          try (var pages = client.open(KEYS, request, true)) {
            for (var page = pages.next(); page != null; page = pages.next()) {
              page.getRangeResponse().getKvsList().forEach(visitor);
            }
          }
          return true;
        });
  }
}
