package dev.kelvin.backup.command;

import com.google.protobuf.ByteString;
import dev.kelvin.backup.restore.StoreCursor;
import dev.kelvin.client.Client;
import dev.kelvin.client.Method;
import dev.kelvin.proto.etcdserverpb.AuthUserListRequest;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.LeaseStatus;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.SnapshotReplay;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** What a restore must bring back. */
record State(
    long revision, List<KeyValue> keys, Map<Long, Long> leaseTtlSeconds, Set<String> users) {
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  /** Nobody may write meanwhile. */
  static State of(Client client) {
    var range =
        client.call(Method.RANGE, RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build());
    var leases =
        client.call(Method.LEASES, LeaseLeasesRequest.getDefaultInstance()).getLeasesList();
    var users =
        client.call(Method.USER_LIST, AuthUserListRequest.getDefaultInstance()).getUsersList();
    return new State(
        range.getHeader().getRevision(),
        range.getKvsList(),
        leases.stream()
            .collect(Collectors.toMap(LeaseStatus::getID, lease -> ttlSeconds(client, lease))),
        Set.copyOf(users));
  }

  private static long ttlSeconds(Client client, LeaseStatus lease) {
    return client
        .call(Method.TIME_TO_LIVE, LeaseTimeToLiveRequest.newBuilder().setID(lease.getID()).build())
        .getGrantedTTL();
  }

  static State ofSnapshot(Path file, Path work) throws IOException {
    try (var replay = SnapshotReplay.open(file, work);
        var cursor = new StoreCursor(replay.reader(), ALL, ALL, 0)) {
      var keys = new ArrayList<KeyValue>();
      for (var key = cursor.next(); key != null; key = cursor.next()) {
        keys.add(key);
      }
      var store = replay.reader();
      return new State(
          store.revision(),
          keys,
          store.leases().stream()
              .collect(Collectors.toMap(lease -> lease.id(), lease -> lease.ttl())),
          store.auth().users().stream().map(user -> user.getName()).collect(Collectors.toSet()));
    }
  }
}
