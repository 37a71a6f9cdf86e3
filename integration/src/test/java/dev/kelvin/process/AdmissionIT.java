package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.EtcdProcess;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.TestCa;
import dev.kelvin.testing.Finished;
import dev.kelvin.testing.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With the same flags, {@code kelvin etcd} admits exactly whom etcd admits. */
@NullMarked
@Tag("slow")
class AdmissionIT {
  /** Each line that begins with a client's name ends with whether it has read the key. */
  private static final String CLIENT =
      """
      name=$1 url=$2 user=$3; shift 3
      etcdctl --endpoints "$url" --dial-timeout=4s --command-timeout=4s ${user:+--user=$user:pw} "$@" get k 2>&1 |
        grep -qx value && echo "$name grpc yes" || echo "$name grpc no"
      token=
      [ -z "$user" ] || token=$(curl -s -m 10 "$@" "$url/v3/auth/authenticate" -d '{"name":"'$user'","password":"pw"}' |
        sed -n 's/.*"token":"\\([^"]*\\)".*/\\1/p')
      curl -s -m 10 "$@" ${token:+-H "Authorization: $token"} "$url/v3/kv/range" -d '{"key":"aw=="}' |
        grep -q dmFsdWU && echo "$name gateway yes" || echo "$name gateway no"
      """;

  @TempDir Path dir;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "CERT",
        "CERT CA",
        "CERT CA --client-cert-auth",
        "CERT CA --client-cert-auth=false",
        "CERT CA --client-cert-allowed-hostname=127.0.0.2",
        "CERT CA --client-cert-auth --client-cert-allowed-hostname=127.0.0.2",
        "CERT CA --client-cert-auth CRL"
      })
  void admitsWhomEtcdAdmits(String combination) throws Exception {
    Tools.assumeOnPath("etcd", "etcdctl", "curl");
    var ca = new TestCa(dir, "ca");
    var own = ca.issue("node");
    var certificates =
        Map.of(
            "app", ca.issueFor("app", "127.0.0.2"),
            "root", ca.issueFor("root", "127.0.0.3"),
            "nobody", ca.issueFor("nobody", "127.0.0.2"),
            "foreign",
                new TestCa(Files.createDirectory(dir.resolve("other")), "other")
                    .issueFor("root", "127.0.0.2"));
    // etcd reads no PEM.
    var revoked = ca.revoke(certificates.get("root"));
    try (var pem = Files.newInputStream(revoked)) {
      var list = (X509CRL) CertificateFactory.getInstance("X.509").generateCRL(pem);
      Files.write(revoked, list.getEncoded());
    }
    var flags =
        Stream.of(
                combination
                    .replace(
                        "CERT",
                        "--cert-file=%s --key-file=%s".formatted(own.certificate(), own.key()))
                    .replace("CA", "--trusted-ca-file=" + ca.file())
                    .replace("CRL", "--client-crl-file=" + revoked)
                    .split(" "))
            .filter(flag -> !flag.isEmpty())
            .toList();
    var clients = new TreeMap<String, List<String>>();
    clients.put("anonymous", List.of("--cacert", ca.file().toString()));
    certificates.forEach(
        (name, issued) ->
            clients.put(
                name,
                List.of(
                    "--cacert",
                    ca.file().toString(),
                    "--cert",
                    issued.certificate().toString(),
                    "--key",
                    issued.key().toString())));
    if (flags.isEmpty()) {
      clients.clear();
      clients.put("app", List.of());
    }
    var kelvin =
        Files.writeString(
            dir.resolve("kelvin.sh"),
            "#!/bin/sh\nexec '%s' etcd \"$@\"\n".formatted(NodeProcess.KELVIN));
    assertTrue(kelvin.toFile().setExecutable(true));
    var expected = admitted(new EtcdProcess(dir, "etcd"), flags, clients);
    assertTrue(expected.contains("users app with password grpc yes"), expected::toString);
    var found = admitted(new EtcdProcess(kelvin, dir, "kelvin"), flags, clients);
    assertEquals(
        List.of(),
        found.stream()
            .filter(line -> !expected.contains(line))
            // docs/compatibility.md says when etcd's gateway refuses a client that its gRPC admits.
            .filter(line -> !expected.contains(line.replace("gateway yes", "grpc yes")))
            .toList());
  }

  private static List<String> admitted(
      EtcdProcess process, List<String> flags, Map<String, List<String>> clients) throws Exception {
    try (var server = process) {
      var url = (flags.isEmpty() ? "http://" : "https://") + server.clientAddress();
      var words = new ArrayList<>(flags);
      words.addAll(
          List.of(
              "--listen-client-urls=" + url,
              "--advertise-client-urls=" + url,
              "--bcrypt-cost=4",
              EtcdProcess.initialCluster(List.of(server))));
      server.start(words.toArray(String[]::new));
      var app = clients.getOrDefault("app", List.of());
      server.await(
          "a put", Duration.ofSeconds(60), () -> etcdctl(url, app, "put k value").exit() == 0);
      var lines = new ArrayList<>(tryAll("open", url, clients));
      for (var command :
          List.of(
              "user add root:pw",
              "user add app:pw",
              "role add app",
              "role grant-permission app read k",
              "user grant-role app app",
              "auth enable")) {
        etcdctl(url, app, command).ok();
      }
      lines.addAll(tryAll("users", url, clients));
      return lines;
    }
  }

  private static Finished etcdctl(String url, List<String> options, String command) {
    return new Etcdctl(url)
        .run(Stream.concat(options.stream(), Stream.of(command.split(" "))).toArray(String[]::new));
  }

  /** A refused etcdctl tries until its time is over, so the clients run at once. */
  private static List<String> tryAll(String phase, String url, Map<String, List<String>> clients)
      throws InterruptedException {
    var attempts = new ArrayList<Callable<String>>();
    for (var user : List.of("", "app")) {
      var name = phase + " %s " + (user.isEmpty() ? "without" : "with") + " password";
      attempts.add(
          attempt(name.formatted("plain"), url.replace("https:", "http:"), user, List.of()));
      clients.forEach(
          (client, options) -> attempts.add(attempt(name.formatted(client), url, user, options)));
    }
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      return threads.invokeAll(attempts).stream()
          .map(Future::resultNow)
          .flatMap(String::lines)
          .toList();
    }
  }

  private static Callable<String> attempt(
      String name, String url, String user, List<String> options) {
    var words =
        Stream.concat(Stream.of("bash", "-c", CLIENT, "client", name, url, user), options.stream());
    return () -> Finished.run(new ProcessBuilder(words.toList())).ok();
  }
}
