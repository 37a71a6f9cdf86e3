package dev.kelvin.server.cache;

import dev.kelvin.proto.etcdserverpb.MemberAddRequest;
import dev.kelvin.server.RequestHandler;

/** A JOIN request. It adds a waiting node to the cluster, with the same right as MemberAdd. */
final class JoinOperation extends CacheOperation {
  private final RequestHandler requests;
  private final NodeInviter joins;
  private final String name;
  private final String address;

  JoinOperation(
      Connection connection,
      RequestHandler requests,
      NodeInviter joins,
      String name,
      String address,
      int size,
      int held) {
    super(connection, null, false, size, held);
    this.requests = requests;
    this.joins = joins;
    this.name = name;
    this.address = address;
  }

  @Override
  String name() {
    return "join";
  }

  @Override
  void begin() {
    var error = requests.admission().admit(this, true);
    if (error != null) {
      refuse(error);
    } else {
      requests
          .admission()
          .requireRoot(
              MemberAddRequest.newBuilder().addPeerURLs(address).build(), this, this::join);
    }
  }

  private void join() {
    joins.join(name, address, joined -> executor().execute(() -> finish(joined)));
  }

  private void finish(boolean joined) {
    if (joined) {
      trace().done();
    }
    answer(joined ? OK : ERROR);
  }
}
