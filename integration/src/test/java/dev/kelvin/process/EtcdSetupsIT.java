package dev.kelvin.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.EtcdProcess;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.TestCa;
import dev.kelvin.proto.etcdserverpb.Member;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLSocket;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Set-ups and runbooks that were written for etcd. */
@Tag("beside-others")
@Tag("slow")
class EtcdSetupsIT {
  private static final String READY = "ready to serve client requests";

  /** Stands for systemd. Java has no Unix sockets for datagrams. */
  private static final String SYSTEMD =
      """
    import socket, sys
    s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    s.bind(sys.argv[1])
    s.settimeout(60)
    print("bound", flush=True)
    print(s.recv(99).decode())
    """;

  @TempDir Path dir;

  /** Returns a node whose program knows the host my_etcd, and runs as a service. */
  private EtcdProcess node(String name) throws IOException {
    Files.writeString(dir.resolve("hosts"), "127.0.0.1 localhost my_etcd other_etcd\n");
    var program =
        Files.writeString(
            dir.resolve(name + ".sh"),
            """
    #!/bin/sh
    export NOTIFY_SOCKET=%1$s/notify
    export KELVIN_JAVA_OPTS="$KELVIN_JAVA_OPTS -Djdk.net.hosts.file=%1$s/hosts"
    exec '%2$s' etcd "$@" --log-level=info
    """
                .formatted(dir, NodeProcess.KELVIN));
    assertTrue(program.toFile().setExecutable(true));
    return new EtcdProcess(program, dir, name);
  }

  private static void start(EtcdProcess node, List<String> flags, String... more) {
    node.start(Stream.concat(flags.stream(), Stream.of(more)).toArray(String[]::new));
  }

  private static List<Member> members(EtcdProcess node) {
    return node.members()
        .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
        .getMembersList();
  }

  private static void put(EtcdProcess node, String key) {
    node.kv().put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  private static String get(SocketAddress address, String path) throws IOException {
    try (var channel = SocketChannel.open(address)) {
      channel.write(
          UTF_8.encode(
              "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"));
      return new String(Channels.newInputStream(channel).readAllBytes(), UTF_8);
    }
  }

  @Test
  void aServiceIsReadyOnlyWhenItsClusterServes() throws Exception {
    var systemd = new ProcessBuilder("python3", "-c", SYSTEMD, dir + "/notify").start();
    try (var first = node("n1");
        var second = node("n2");
        var told = systemd.inputReader(UTF_8)) {
      assertEquals("bound", told.readLine());
      var both = EtcdProcess.initialCluster(List.of(first, second));
      first.start(both).awaitOutput("Serving: ");
      assertEquals(503, first.httpStatus("/health"));
      assertTrue(systemd.isAlive(), "told too early");
      second.start(both);
      assertEquals("READY=1", told.readLine());
    } finally {
      systemd.destroyForcibly();
    }
  }

  @Test
  void aServiceServesAtAllItsUrlsAndStopsCleanly() throws Exception {
    var ca = new TestCa(dir, "ca");
    var issued = ca.issue("my_etcd");
    var socket = UnixDomainSocketAddress.of(dir.resolve("socket"));
    var systemd = new ProcessBuilder("python3", "-c", SYSTEMD, dir + "/notify").start();
    try (var node = node("n1");
        var told = systemd.inputReader(UTF_8)) {
      assertEquals("bound", told.readLine());
      var urls =
          List.of(
              "https://" + node.clientAddress(),
              "http://" + node.clientAddress(),
              "unix://" + socket.getPath());
      node.start(
          "--listen-client-urls=" + String.join(",", urls),
          "--advertise-client-urls=" + String.join(",", urls),
          "--cert-file=" + issued.certificate(),
          "--key-file=" + issued.key(),
          "--cipher-suites=TLS_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");
      assertEquals("READY=1", told.readLine());
      node.awaitOutput(READY);
      node.awaitOutput("TLS_RSA_WITH_AES_128_GCM_SHA256; using the others");
      assertEquals(urls, members(node).getFirst().getClientURLsList());
      put(node, "plain");
      assertTrue(get(socket, "/metrics").contains("\netcd_debugging_mvcc_keys_total 1\n"));
      askForHostWithUnderscore(ca, node);
      node.connectWith(ca.client());
      put(node, "encrypted");
      assertTrue(get(socket, "/metrics").contains("\netcd_debugging_mvcc_keys_total 2\n"));

      node.kill();
      Files.delete(node.log());
      node.start(
          "--listen-client-urls=unix://" + socket.getPath(),
          "--listen-peer-urls=http://" + node.peerAddress(),
          "--initial-advertise-peer-urls=");
      node.awaitOutput(READY);
      assertTrue(get(socket, "/v1/kv/plain").startsWith("HTTP/1.1 200"));
      assertEquals(0, node.stop());
      node.awaitOutput("n1: stopped");
      assertFalse(Files.exists(socket.getPath()));
    } finally {
      systemd.destroy();
    }
  }

  /** Go sends such a name in its greeting. Java does so only if it gets the bytes. */
  private static void askForHostWithUnderscore(TestCa ca, EtcdProcess node) throws IOException {
    try (var client =
        (SSLSocket)
            ca.client()
                .context()
                .getSocketFactory()
                .createSocket(node.place.host(), node.place.clientPort())) {
      var parameters = client.getSSLParameters();
      parameters.setServerNames(List.of(new SNIServerName(0, "my_etcd".getBytes(UTF_8)) {}));
      client.setSSLParameters(parameters);
      client.startHandshake();
    }
  }

  private static List<String> withPeerTls(EtcdProcess node, TestCa ca, TestCa.Issued issued) {
    return List.of(
        "--listen-peer-urls=https://" + node.peerAddress(),
        "--initial-advertise-peer-urls=",
        "--peer-cert-file=" + issued.certificate(),
        "--peer-key-file=" + issued.key(),
        "--peer-trusted-ca-file=" + ca.file());
  }

  @Test
  void aMemberKeepsItsUrlAndContinuesAloneAfterALostQuorum() throws Exception {
    var ca = new TestCa(dir, "ca");
    ca.extend(Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyEncipherment)));
    var issued = ca.issue("my_etcd");
    try (var survivor = node("n1");
        var lost = node("n2")) {
      var url = "https://my_etcd:" + survivor.place.peerPort();
      var cluster = "--initial-cluster=n1=" + url + ",n2=https://my_etcd:" + lost.place.peerPort();
      var flags = withPeerTls(survivor, ca, issued);
      start(survivor, flags, cluster);
      start(lost, withPeerTls(lost, ca, issued), cluster);
      for (var node : List.of(survivor, lost)) {
        node.awaitOutput(READY);
        put(node, node.name);
      }

      survivor.kill();
      start(survivor, flags, "--force-new-cluster");
      survivor.awaitOutput("--force-new-cluster refused: the cluster has a quorum");
      assertEquals(1, survivor.awaitExit());
      start(survivor, flags);
      survivor.awaitReady();

      lost.kill();
      assertEquals(503, survivor.httpStatus("/readyz"));
      assertEquals(200, survivor.httpStatus("/readyz/non_learner"));
      survivor.kill();
      start(survivor, flags, "--force-new-cluster");
      survivor.awaitReady();
      assertEquals(1, survivor.kv().range(Kv.range("n2")).getCount());
      assertEquals(List.of(url), members(survivor).stream().map(m -> m.getPeerURLs(0)).toList());

      lost.wipe();
      start(
          lost,
          withPeerTls(lost, ca, issued),
          cluster.replace("n1=https://my_", "n1=https://other_"),
          "--initial-cluster-state=existing");
      lost.awaitOutput("not for other_etcd");
    }
  }
}
