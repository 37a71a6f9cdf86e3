package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The charts as Helm sees them: their life on a cluster, and what is made from them. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class ChartsChecks {
  private static final Scenario SCENARIO = OperatorChartIT.CHARTS;

  @TempDir Path directory;

  private final Shell shell = Kubernetes.get().shell();

  @Test
  void lintHasNothingToSay() {
    shell.run("helm lint --strict charts/kelvin-operator charts/kelvin-cluster");
  }

  @Test
  void thePlainManifestsAreWhatTheChartGives() throws Exception {
    shell.run("scripts/manifests " + directory);
    for (var file : new String[] {"operator/kelvin-operator.yaml", "crds/kelvin-crds.yaml"}) {
      assertEquals(
          Files.readString(directory.resolve(file)),
          Project.read("deploy/" + file),
          "deploy/" + file + " is out of date; run: make manifests");
    }
  }

  @Test
  void valuesThatTheChartsDoNotKnowAreRefused() {
    for (var chart : new String[] {"kelvin-operator", "kelvin-cluster"}) {
      var said =
          shell.attempt(
              "helm template x charts/%s --kube-version 1.34.0 --set replica=3".formatted(chart));
      assertTrue(
          said.output().contains("additional properties 'replica' not allowed"), said.output());
    }
  }

  @Test
  void alertsHaveARunbookUrlIfTheManualHasAnAddress() {
    var template =
        "helm template x charts/kelvin-operator --kube-version 1.34.0 --set metrics.prometheusRule.enabled=true";
    assertFalse(shell.run(template).contains("runbook_url"));
    var rules = shell.run(template + ",metrics.prometheusRule.manualUrl=https://example.org/docs/");
    assertEquals(
        rules.lines().filter(line -> line.contains("- alert: ")).count(),
        rules
            .lines()
            .filter(line -> line.contains("runbook_url: https://example.org/docs/alerts.md#kelvin"))
            .count());
  }

  @Test
  void theOperatorRunsUnderTheRestrictedPodSecurityStandard() {
    Kubernetes.get().withOperator();
    var said =
        shell.run(
            "kubectl label --overwrite --dry-run=server namespace %s pod-security.kubernetes.io/enforce=restricted"
                .formatted(Kubernetes.OPERATOR_NAMESPACE));
    assertTrue(said.contains("labeled"), said);
    assertFalse(said.contains("Warning"), said);
  }

  @Test
  @Order(1)
  void theUrlOfARepositoryInstallsTheOperatorWithoutHelm() {
    Kubernetes.get().withoutOperator();
    var url = "'file://%s//deploy%%s'".formatted(Project.ROOT);
    try {
      shell.run("kubectl apply -k " + url.formatted("/crds"));
      shell.run("kubectl apply -k " + url.formatted("/operator"));
      shell.run("kubectl -n kelvin-system rollout status deployment/kelvin-operator --timeout=2m");
    } finally {
      shell.run("kubectl delete --ignore-not-found -k " + url.formatted("/operator"));
    }
    var whole = shell.attempt("kubectl delete -k " + url.formatted(""));
    assertTrue(
        whole.exit() != 0 && whole.output().contains("apply both deploy/crds"), whole.output());
    shell.run("kubectl get crd/kvclusters.kelvin.dev namespace/kelvin-system");
  }

  @Test
  void anUpgradeToAnOperatorThatCannotStartFailsAndTheOldOneStays() {
    Kubernetes.get().withOperator();
    var running = "kubectl -n kelvin-system get pod --field-selector status.phase=Running -o name";
    var before = shell.run(running);
    var said =
        shell.attempt(
            "helm upgrade kelvin-operator charts/kelvin-operator -n kelvin-system --atomic --timeout 10s --set replicas=1,image.tag=absent,image.pullPolicy=Never");
    assertTrue(said.exit() != 0 && said.output().contains("UPGRADE FAILED"), said.output());
    assertEquals(before, shell.run(running));
  }

  @Test
  void theChartSaysOfTlsAndUsersOnlyWhatItsValuesSay() {
    var template =
        "helm template x charts/kelvin-cluster --kube-version 1.34.0 --set tls.enabled=false,auth.enabled=false";
    var off = shell.run(template);
    assertTrue(
        off.contains("tls:\n    enabled: false") && off.contains("auth:\n    enabled: false"), off);
    var unsaid = shell.run("helm template x charts/kelvin-cluster --kube-version 1.34.0");
    assertFalse(unsaid.contains("tls:") || unsaid.contains("auth:"), unsaid);
  }

  @Test
  @Order(2)
  void packagedChartsInstallAndTestThemselves() {
    Kubernetes.get().withoutOperator();
    shell.run("helm package --destination %s charts/*".formatted(directory));
    shell.run(
        "helm install kelvin-operator %s/kelvin-operator-*.tgz --namespace %s --create-namespace --wait%s"
            .formatted(directory, Kubernetes.OPERATOR_NAMESPACE, Kubernetes.imageValues()));
    Kubernetes.get().awaitOperator();
    shell.run("helm test kelvin-operator --namespace " + Kubernetes.OPERATOR_NAMESPACE);
    var namespace = SCENARIO.namespace();
    shell.run(
        "helm install demo %s/kelvin-cluster-*.tgz --namespace %s --set replicas=1,storage.size=1Gi,storage.whenDeleted=Delete,podLabels.team=a"
            .formatted(directory, namespace));
    assertTrue(new Cluster(SCENARIO, "demo").status().is("Ready"), "when Helm returns");
    assertEquals("a", SCENARIO.kubectl("get pod demo-0 -o jsonpath={.metadata.labels.team}"));
    shell.run("helm test demo --namespace " + namespace);
    theClusterOutlivesTheOperatorsChartAndItsUpgrade();
  }

  private void theClusterOutlivesTheOperatorsChartAndItsUpgrade() {
    var cluster = new Cluster(SCENARIO, "demo");
    var pod = cluster.awaitReadyPod("demo-0");
    var checker = Checker.startWithCertificate(SCENARIO, "demo");

    shell.run("helm uninstall kelvin-operator --namespace kelvin-system --wait");
    assertEquals(pod, cluster.readyPod("demo-0"));
    SCENARIO.kubectl("get kv demo");
    Kubernetes.get().withOperator();
    cluster.awaitSettled(1);
    assertEquals(pod, cluster.readyPod("demo-0"), "nothing changed, so no pod is made anew");
    System.out.println("the operator's chart goes and comes: " + checker.finish());

    shell.run("helm uninstall demo --namespace %s --wait".formatted(SCENARIO.namespace()));
    Await.until(
        "the volume goes by policy", Duration.ofMinutes(2), cluster::claims, claims -> claims == 0);
  }
}
