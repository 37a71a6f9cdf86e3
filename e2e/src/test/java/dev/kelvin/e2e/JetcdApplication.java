package dev.kelvin.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** One of a {@link Crowd}, with jetcd. That reports each broken stream, and opens it again. */
@NullMarked
final class JetcdApplication {
  private JetcdApplication() {}

  static Client connect(Crowd crowd) throws IOException {
    var secret = crowd.secret;
    var client =
        Client.builder()
            .endpoints(crowd.endpoint)
            .sslContext(
                tls ->
                    tls.trustManager(secret.resolve("ca.crt").toFile())
                        .keyManager(
                            secret.resolve("tls.crt").toFile(), secret.resolve("tls.key").toFile()))
            .build();
    crowd.closeLater(client::close);
    return client;
  }

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  static void start(Crowd crowd, int number) throws IOException {
    var name = "jetcd-" + number;
    var client = connect(crowd);
    client.getWatchClient().watch(bytes("tick"), listener(crowd, name));
    client
        .getWatchClient()
        .watch(
            bytes("quiet/"), WatchOption.builder().isPrefix(true).build(), listener(crowd, name));

    long lease = client.getLeaseClient().grant(Crowd.TTL_SECONDS).join().getID();
    var renewals =
        Observers.<LeaseKeepAliveResponse>builder()
            .onCompleted(() -> crowd.note(name + " has lost its lease"))
            .build();
    client.getLeaseClient().keepAlive(lease, renewals);
    client
        .getKVClient()
        .put(bytes("alive/" + name), bytes(""), PutOption.builder().withLeaseId(lease).build())
        .join();

    var lock = client.getLockClient().lock(bytes("lock/jetcd-" + number / 2), lease);
    if (number % 2 == 0) {
      lock.join();
    } else {
      var _ = lock.thenRun(() -> crowd.note(name + " has got the lock of another"));
    }
  }

  private static Watch.Listener listener(Crowd crowd, String name) {
    var events = crowd.new Events(name);
    return Watch.listener(
        response ->
            response
                .getEvents()
                .forEach(
                    event ->
                        events.add(
                            event.getKeyValue().getVersion(),
                            event.getKeyValue().getValue().toString(UTF_8))),
        error -> {
          if (error instanceof CompactedException) {
            crowd.note(name + " has lost a watch: " + error);
          }
        },
        () -> crowd.note(name + " has a closed watch"));
  }
}
