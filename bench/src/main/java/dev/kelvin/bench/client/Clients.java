package dev.kelvin.bench.client;

import com.google.common.net.HostAndPort;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.cluster.Root;
import dev.kelvin.bench.load.BulkPuts;
import dev.kelvin.bench.load.Connections;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSocket;

/** The ways into one cluster. With TLS, they all belong to a user who has logged in once. */
public final class Clients implements AutoCloseable {
  private final LocalCluster cluster;
  private final String token;
  private final Connections connections;

  /** Enables authentication if the cluster has TLS. */
  public Clients(LocalCluster cluster) {
    this.cluster = cluster;
    token = cluster.security().client().isPresent() ? logIn(cluster) : "";
    connections = cluster.connect(LocalCluster.NODES, token);
  }

  private static String logIn(LocalCluster cluster) {
    try (var anonymous = cluster.connect(1)) {
      return Root.enableAuth(AuthGrpc.newBlockingStub(anonymous.get(0)));
    }
  }

  public LocalCluster cluster() {
    return cluster;
  }

  public boolean hasUser() {
    return !token.isEmpty();
  }

  public Member first() {
    return members(1).getFirst();
  }

  /** So many clients, which are spread over the members and share their connections. */
  public List<Member> members(int clients) {
    return IntStream.range(0, clients)
        .mapToObj(client -> new Member(client % LocalCluster.NODES, connections.get(client)))
        .toList();
  }

  /** Makes calls over a connection that is opened for them. */
  public void reconnect(Member member, Consumer<Member> calls) {
    var channel = connections.another(member.index());
    try {
      calls.accept(new Member(member.index(), channel));
    } finally {
      channel.shutdownNow();
    }
  }

  /** Opens a connection of HTTP to a member's client port. */
  public Web web(Member member) {
    return new Web(cluster.endpoints().get(member.index()), cluster.security().client(), token);
  }

  /** Opens a connection to one of the ports that a member has for its TCP protocols. */
  public Socket socket(String address) throws IOException {
    var server = HostAndPort.fromString(address);
    var tls = cluster.security().client();
    var socket =
        tls.isPresent()
            ? tls.get()
                .context()
                .getSocketFactory()
                .createSocket(server.getHost(), server.getPort())
            : new Socket(server.getHost(), server.getPort());
    socket.setTcpNoDelay(true);
    if (socket instanceof SSLSocket secure) {
      secure.startHandshake();
    }
    return socket;
  }

  /** Points a program with etcdctl's options at the first member. It logs in for each command. */
  public Tool tool(Path program) {
    var options = new ArrayList<>(cluster.security().clientOptions());
    options.add("--endpoints=" + cluster.endpoints().getFirst());
    if (hasUser()) {
      options.add("--user=" + Root.NAME + ":" + Root.PASSWORD);
    }
    return new Tool(program, options);
  }

  /** Writes all keys, and returns the revision after that. */
  public long fill(Keys keys) throws InterruptedException {
    return fill(keys.count(), keys::scatteredPut);
  }

  public long fill(int count, IntFunction<PutRequest.Builder> put) throws InterruptedException {
    BulkPuts.all(connections, 0, count, put);
    return first().revision();
  }

  /** As {@link #fill}, for values of which a transaction cannot hold a hundred. */
  public void fillSingly(Keys keys) throws InterruptedException {
    Parallel.each(
        members(LocalCluster.NODES),
        keys.count(),
        (member, number) -> member.put(keys.put(number)));
  }

  @Override
  public void close() {
    connections.close();
  }
}
