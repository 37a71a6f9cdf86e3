package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Two sites with one CA and one password fail over, come back and switch, in every order. */
@NullMarked
@Isolated("restarts the operator")
class StandbyIT {
  @RegisterExtension static final Scenario EAST = new Scenario(Kubernetes::get, "-east");
  @RegisterExtension static final Scenario WEST = new Scenario(Kubernetes::get, "-west");

  private static final Shell SHELL = EAST.kubernetes().shell();
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @TempDir Path dir;

  /** The one address of applications. */
  private static String address() {
    return "kv.%s.svc.cluster.local".formatted(EAST.namespace());
  }

  /** A namespace stands for a region. */
  private record Region(Scenario scenario, Cluster cluster, String target) {
    Region(Scenario scenario, String target) {
      this(scenario, new Cluster(scenario, "demo"), target);
    }

    void create(boolean standby, Path credentials) {
      scenario.secret(
          "bucket",
          "{AWS_ACCESS_KEY_ID: test, AWS_SECRET_ACCESS_KEY: test-secret, AWS_EC2_METADATA_DISABLED: 'true'}");
      scenario.kubectl("apply -k " + credentials);
      apply(standby);
      scenario.kubectl(
          """
          apply -f - <<'END'
          apiVersion: kelvin.dev/v1alpha1
          kind: KvTenant
          metadata: {name: orders}
          spec: {cluster: {name: demo}, prefix: /%s/orders/, limits: {keys: 100}}
          END
          """
              .formatted(scenario.namespace()));
    }

    void apply(boolean standby) {
      cluster.apply(
          "{replicas: 3, standby: %s, tls: {extraNames: [%s]}, auth: {}, tenantNamespaces: [{name: %s, prefix: /%3$s/}], resources: {requests: {cpu: 50m}}, backup: {target: %s, testSchedule: never}}"
              .formatted(standby, address(), scenario.namespace(), target));
    }

    Shell.Said attempt(String arguments) {
      return cluster.kelvin("root:" + cluster.rootPassword(), arguments);
    }

    String run(String user, String arguments) {
      var said = cluster.kelvin(user, arguments);
      assertEquals(0, said.exit(), said.output());
      return said.output().strip();
    }

    /** The application reaches it by the one address, and its tenant works. */
    void write(ClientPod application, String value) {
      cluster.awaitField("role", "Primary");
      cluster.awaitSettled(3);
      EAST.kubectl(
          "create service externalname kv --external-name demo-client.%s.svc.cluster.local --dry-run=client -o yaml | kubectl -n %s apply -f -"
              .formatted(scenario.namespace(), EAST.namespace()));
      for (var without : List.of(ClientPod.NO_PASSWORD, ClientPod.NO_CERTIFICATE)) {
        var put =
            "%skelvin put key %s --endpoints https://%s.:2379".formatted(without, value, address());
        Await.until(
            "the application writes",
            PATIENCE,
            () -> application.shell(put).output(),
            "OK\n"::equals);
      }
      scenario.kubectl("wait kvtenant/orders --for=condition=Ready --timeout=3m");
      var tenant =
          scenario.kubectl(
              "get secret orders-tenant -o go-template='{{.data.username | base64decode}}:{{.data.password | base64decode}}'");
      run(tenant, "put /%s/orders/1 %s".formatted(scenario.namespace(), value));
    }

    void awaitAsStandby(String value) {
      cluster.awaitField("role", "Standby");
      cluster.awaitSettled(3);
      Await.until(
          "the standby has the value",
          PATIENCE,
          () -> attempt("get key --consistency=s --print-value-only").output().strip(),
          value::equals);
      assertRefuses("is a standby");
    }

    void assertRefuses(String why) {
      var said = attempt("put key refused");
      assertTrue(said.exit() != 0 && said.output().contains(why), said.output());
    }
  }

  @Test
  void theyNeverBothTakeWritesWhateverIsAppliedWhen() throws IOException {
    Kubernetes.get().withOperator();
    var server = new ServerPod(EAST, "versitygw", 7070);
    var target =
        "{url: 's3://backups/demo', endpoint: 'http://%s:7070', region: us-east-1, secretName: bucket}"
            .formatted(server.address());
    var east = new Region(EAST, target);
    var west = new Region(WEST, target);
    var credentials = credentials();
    west.create(true, credentials);
    EAST.secret("s3", "{unused: key}");
    server.start("--access test --secret test-secret --port :7070 --quiet posix /data", "s3");
    EAST.kubectl("exec versitygw -- mkdir /data/backups");
    east.create(false, credentials);
    var application = new ClientPod(EAST, "demo-app");
    east.write(application, "first");
    west.awaitAsStandby("first");
    assertTrue(WEST.kubectl("get kv demo").matches("(?s).*ROLE +LAG.* Standby +\\d+ .*"));
    assertTrue(plugin("status demo --context west").contains("up to the primary"));
    WEST.kubectl("wait secret/orders-tenant --for=create --timeout=1m");
    drill(west);

    // The east is lost with its volumes, and comes back from its old manifest.
    east.cluster().delete();
    EAST.kubectl("delete pvc --selector app.kubernetes.io/instance=demo");
    System.out.println(plugin("failover demo --context west --yes --timeout 3m"));
    west.write(application, "second");
    east.apply(false);
    east.cluster().awaitSaid("Ready", "AwaitsDemotion", "set spec.standby to true");
    east.assertRefuses("is a standby");
    east.apply(true);
    east.awaitAsStandby("second");
    var took = Stopwatch.start();
    System.out.println(
        plugin("switchover demo --context west --to-context east --timeout 3m") + " after " + took);
    east.write(application, "third");
    west.awaitAsStandby("third");

    // In Git, the order of the two edits does not matter.
    west.apply(false);
    west.cluster().awaitSaid("Ready", "AwaitsDemotion", "spec.failover to 3");
    west.assertRefuses("is a standby");
    east.apply(true);
    SHELL.run(
        "kubectl -n %s rollout restart deployment/%s"
            .formatted(Kubernetes.OPERATOR_NAMESPACE, Kubernetes.RELEASE));
    west.write(application, "fourth");
    east.awaitAsStandby("fourth");

    // A failover stops a primary that still runs, and has a write that is nowhere else.
    west.cluster().patch("{\"paused\": true}");
    WEST.kubectl("delete deployment demo-backup --cascade=foreground");
    west.run("root:" + west.cluster().rootPassword(), "put lost value");
    System.out.println(plugin("failover demo --context east --yes --timeout 3m"));
    west.cluster().patch("{\"paused\": false}");
    west.cluster().awaitSaid("Stalled", "Fenced", "set spec.standby to true");
    west.assertRefuses("is fenced");
    east.write(application, "fifth");
    west.apply(true);
    var timeline = east.cluster().field("standby.timeline");
    west.cluster().awaitSaid("Stalled", "Fenced", "spec.standbyTimeline " + timeline);
    west.cluster().patch("{\"standbyTimeline\": \"%s\"}".formatted(timeline));
    west.awaitAsStandby("fifth");
  }

  /** Makes the Secrets of both sites as the manual shows it. */
  private Path credentials() throws IOException {
    var section = Project.read("docs/two-sites.md").split("\n## Shared credentials\n", 2)[1];
    var blocks =
        Pattern.compile("(?m)(^    .*\n)+")
            .matcher(section)
            .results()
            .map(block -> block.group().stripIndent())
            .toList();
    var folder = Files.createDirectory(dir.resolve("kv"));
    SHELL.run("cd %s && set -e\n%s".formatted(folder, blocks.get(0)));
    Files.writeString(
        folder.resolve("kustomization.yaml"), blocks.get(1).replaceFirst("resources:.*", ""));
    return folder;
  }

  private void drill(Region standby) {
    plugin("drill demo --context west --timeout 5m");
    var copy = new Cluster(WEST, "demo-drill");
    var app = "app:" + copy.password("app");
    assertEquals("first\n", copy.kelvin(app, "get key --print-value-only").output());
    assertEquals("OK\n", copy.kelvin(app, "put key drill").output());
    WEST.kubectl("delete kv demo-drill --cascade=foreground");
    assertFalse(WEST.kubectl("get pvc").contains("drill"));
    standby.awaitAsStandby("first");
  }

  private String plugin(String arguments) {
    var config = dir.resolve("kubeconfig");
    SHELL.run("kubectl config view --raw --minify > " + config);
    var kubectl = "env \"PATH=$PWD/bin:$PATH\" KUBECONFIG=%s kubectl ".formatted(config);
    var cluster = SHELL.run(kubectl + "config view -o jsonpath={.clusters[0].name}");
    var user = SHELL.run(kubectl + "config view -o jsonpath={.users[0].name}");
    Map.of("east", EAST, "west", WEST)
        .forEach(
            (name, scenario) ->
                SHELL.run(
                    kubectl
                        + "config set-context %s --cluster %s --user %s --namespace %s"
                            .formatted(name, cluster, user, scenario.namespace())));
    return SHELL.run(kubectl + "kelvin " + arguments);
  }
}
