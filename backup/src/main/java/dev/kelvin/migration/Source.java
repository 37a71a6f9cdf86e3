package dev.kelvin.migration;

import dev.kelvin.cli.admin.Snapshots;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Client;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.Method;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import dev.kelvin.error.FileErrors;
import dev.kelvin.proto.etcdserverpb.AlarmMember;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.AlarmResponse;
import dev.kelvin.proto.etcdserverpb.AlarmType;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.store.etcd.EtcdFile;
import dev.kelvin.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The etcd that has the data. */
final class Source {
  private static final Method<AlarmRequest, AlarmResponse> ALARM =
      new Method<>("Maintenance/Alarm", AlarmResponse.parser(), true, true);

  final Side side;
  private final Path workDirectory;

  Source(Session session, Path workDirectory) {
    side = new Side("etcd", session);
    this.workDirectory = workDirectory;
  }

  private static RangeRequest probe(long revision) {
    return RangeRequest.newBuilder()
        .setKey(Side.ALL_KEYS)
        .setCountOnly(true)
        .setRevision(revision)
        .build();
  }

  /** Afterwards, the current endpoint has applied all that was acknowledged before. */
  ResponseHeader header() {
    return side.call(Method.RANGE, probe(0)).getHeader();
  }

  /** Whether etcd answers this process, but no client without a certificate. */
  boolean demandsCertificates() throws IOException {
    var session = side.session();
    if (session.endpoints().stream().noneMatch(Endpoint::tls)) {
      return false;
    }
    var anonymous = Optional.of(ClientTls.trustingAll(Optional.empty()));
    try (var stranger =
        new Client(session.endpoints(), session.timeout(), anonymous, Optional.empty())) {
      stranger.call(Method.RANGE, probe(0));
      return false;
    } catch (NoEndpointException | ServerException refused) {
      header();
      return true;
    }
  }

  boolean isCompacted(long revision) {
    return side.ask(
        client -> {
          try {
            client.call(Method.RANGE, probe(revision));
            return false;
          } catch (ServerException e) {
            if (!ApiError.COMPACTED.text().equals(e.getMessage())) {
              throw e;
            }
            return true;
          }
        });
  }

  /**
   * Returns the first of these revisions that etcd can read, or else the last. No cheap call names
   * it.
   */
  long firstKept(long first, long last) {
    long low = first;
    long high = isCompacted(first) ? last : first;
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (isCompacted(middle)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Takes a current snapshot. Its file has no name any more, so it ends with this process at the
   * latest.
   */
  EtcdFile snapshot() throws IOException {
    var path = Files.createTempFile(workDirectory, "kelvin-migrate-", ".db");
    path.toFile().deleteOnExit();
    try {
      header();
      side.ask(_ -> download(path));
      var file = EtcdFile.open(path);
      try {
        file.verify();
      } catch (IOException e) {
        file.close();
        throw e;
      }
      return file;
    } finally {
      side.session().progress("");
      Files.deleteIfExists(path);
    }
  }

  private long download(Path path) {
    try {
      return Snapshots.download(Method.SNAPSHOT, path, side.session(), false);
    } catch (FailedException e) {
      throw new TransientException("etcd at " + e.getMessage());
    } catch (IOException e) {
      throw new FailedException(
          Exit.FAILURE,
          "cannot write %s: %s; --work-dir needs room for a snapshot of etcd"
              .formatted(path, FileErrors.reason(path, e)));
    }
  }

  /** Raises, ends or lists alarms of the type CORRUPT. Returns the members that they name. */
  List<Long> alarm(AlarmRequest.AlarmAction action, long member) {
    return side.call(ALARM, corrupt(action, member)).getAlarmsList().stream()
        .map(AlarmMember::getMemberID)
        .toList();
  }

  /** Ends an alarm on a connection of its own, so any thread can call it. */
  void disarm(long member) {
    var session = side.session();
    try (var client = session.client(session.endpoints(), session.timeout())) {
      client.call(ALARM, corrupt(AlarmRequest.AlarmAction.DEACTIVATE, member));
    }
  }

  private static AlarmRequest corrupt(AlarmRequest.AlarmAction action, long member) {
    return AlarmRequest.newBuilder()
        .setAction(action)
        .setMemberID(member)
        .setAlarm(AlarmType.CORRUPT)
        .build();
  }

  /**
   * Tries a write that cannot change anything. Before etcd 3.6, another alarm can undo a fence that
   * is still listed.
   */
  boolean refusesWrites() {
    return side.ask(
        client -> {
          try {
            client.call(Method.REVOKE, LeaseRevokeRequest.getDefaultInstance());
            return false;
          } catch (ServerException e) {
            return ApiError.CORRUPT.text().equals(e.getMessage());
          }
        });
  }
}
