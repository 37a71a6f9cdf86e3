package dev.kelvin.backup.command;

import com.google.protobuf.ByteString;
import dev.kelvin.backup.restore.StoreCursor;
import dev.kelvin.client.Client;
import dev.kelvin.client.Method;
import dev.kelvin.proto.etcdserverpb.AuthUserListRequest;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.LeaseStatus;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.SnapshotReplay;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** What a restore must bring back. */
record State(long revision, List<KeyValue> keys, Set<Long> leases, Set<String> users) {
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
        leases.stream().map(LeaseStatus::getID).collect(Collectors.toSet()),
        Set.copyOf(users));
  }

  static State ofSnapshot(Path file, Path work) throws IOException {
    try (var replay = SnapshotReplay.open(file, work);
        var cursor = new StoreCursor(replay.reader(), ALL, ALL)) {
      var keys = new ArrayList<KeyValue>();
      for (var key = cursor.next(); key != null; key = cursor.next()) {
        keys.add(key);
      }
      var store = replay.reader();
      return new State(
          store.revision(),
          keys,
          store.leases().stream().map(lease -> lease.id()).collect(Collectors.toSet()),
          store.auth().users().stream().map(user -> user.getName()).collect(Collectors.toSet()));
    }
  }
}
