package dev.kelvin.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

/**
 * Every command of {@code kubectl kelvin} on a cluster with TLS and users, with only a kubeconfig.
 */
@Order(2)
class PluginIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();

  private static final Cluster DEMO = new Cluster(SCENARIO, "demo");
  private static final Shell SHELL = SCENARIO.kubernetes().shell();
  private static final String KUBECTL = "env \"PATH=$PWD/bin:$PATH\" kubectl ";
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @TempDir Path dir;

  @Test
  void everyCommandWorks() throws IOException {
    assumeTrue(
        SHELL.attempt("command -v chromium && command -v chromedriver").exit() == 0,
        "needs chromium and chromedriver");
    createCluster();
    awaitReady("demo");
    assertTrue(
        SHELL
            .run(KUBECTL + "__complete kelvin -n %s status d".formatted(SCENARIO.namespace()))
            .contains("demo\n"));

    run("ctl demo --login shop -- put /shop/price ten-euros --timeout 1m");
    assertTrue(
        SHELL
            .attempt(plugin("ctl demo --login shop -- get /bank --timeout 1m"))
            .output()
            .contains("permission denied"));
    assertTrue(run("backup demo --name before").contains("is Completed: revision 2 "));
    run("ctl demo -- del /shop/price --timeout 1m");

    var restore = CompletableFuture.runAsync(() -> run("restore copy --from demo --backup before"));
    aProgramHasItsCredentials();
    theReportHasNoSecret();
    theConsoleOpensAndOutlastsARestart();
    restore.join();
    assertEquals("ten-euros\n", run("ctl copy -- get /shop/price --value-only --timeout 1m"));
    awaitReady("copy");
    aMemberIsReplacedAndItsDataStay();
  }

  /** The rules of the copy allow one pod on each Kubernetes node, and the spare needs room. */
  private static void aMemberIsReplacedAndItsDataStay() {
    var copy = new Cluster(SCENARIO, "copy");
    copy.patch("{\"pod\": {\"affinity\": null}}");
    copy.awaitSettled(1);
    var old = copy.status().members().get("copy-0");
    assertTrue(
        SHELL.attempt(plugin("replace copy-0 --force")).output().contains("at least 3 voters"));

    var said = SHELL.run(plugin("replace copy-0"), Duration.ofMinutes(10));
    var members = copy.status().members();
    assertEquals(Set.of("copy-0"), members.keySet());
    assertNotEquals(old, members.get("copy-0"));
    assertTrue(said.contains("copy-0 has the new member " + members.get("copy-0")), said);
    assertFalse(
        SCENARIO
            .kubectl("get kv copy -o jsonpath={.metadata.annotations}")
            .contains("kelvin.dev/replace"));
    assertEquals("ten-euros\n", run("ctl copy -- get /shop/price --value-only --timeout 1m"));
  }

  private static void awaitReady(String name) {
    Await.until(
        name + " is ready",
        PATIENCE,
        () -> SHELL.attempt(plugin("status " + name)),
        said -> said.exit() == 0 && said.output().contains(name + " is ready."));
  }

  private static void createCluster() {
    Kubernetes.get().withOperator();
    SCENARIO.claim("backups");
    DEMO.applyWithDefaults(
        """
        {replicas: 1, backup: {target: {claimName: backups}, testSchedule: never},
          auth: {roles: [{name: shop, permissions: [{access: readwrite, prefix: /shop/}]}],
            users: [{name: shop, roles: [shop]}]},
          resources: {requests: {cpu: 100m}},
          pod: {terminationGracePeriodSeconds: 10, env: [{name: LICENCE, value: env-secret}],
            affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{
              topologyKey: kubernetes.io/hostname,
              labelSelector: {matchLabels: {app.kubernetes.io/name: kelvin, app.kubernetes.io/instance: demo}}}]}}}}
        """);
    DEMO.awaitSettled(1);
  }

  private void aProgramHasItsCredentials() {
    assertEquals(
        "OK\n", run("exec demo --login app -- etcdctl --dial-timeout 30s put greeting hello"));
    var curl =
        "curl --silent --cacert $KELVIN_CACERT --user $KELVIN_USER:$KELVIN_PASSWORD $KELVIN_ENDPOINTS/v1/kv/greeting";
    assertEquals("hello", run("exec demo -- sh -c '%s'".formatted(curl)));

    var key = dir.resolve("key");
    SHELL.attempt(
        plugin("exec demo -- sh -c 'echo $KELVIN_KEY > %s; kill -9 $PPID'".formatted(key)));
    Await.until(
        "a plugin that was killed leaves no file",
        PATIENCE,
        () -> SHELL.attempt("grep -q tls.key %1$s && test ! -e $(cat %1$s)".formatted(key)).exit(),
        exit -> exit == 0);
  }

  private void theReportHasNoSecret() throws IOException {
    var file = dir.resolve("report.zip");
    run("report demo --file " + file);
    var all = new StringBuilder();
    try (var zip = new ZipFile(file.toFile())) {
      for (var entry : zip.stream().toList()) {
        all.append(new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
      }
    }
    for (var part :
        List.of(
            "LICENCE",
            "ready to serve",
            "etcd_server_has_leader",
            SCENARIO.namespace() + "/demo: ")) {
      assertTrue(all.toString().contains(part), part);
    }
    for (var secret :
        List.of(
            DEMO.rootPassword(), DEMO.password("shop"), "env-secret", "ten-euros", "PRIVATE KEY")) {
      assertFalse(all.toString().contains(secret), secret);
    }
  }

  private void theConsoleOpensAndOutlastsARestart() throws IOException {
    var output = Files.createFile(dir.resolve("console"));
    try (var _ = SHELL.start(plugin("console demo") + " > " + output + " 2>&1")) {
      var url =
          Await.until(
                  "an address",
                  PATIENCE,
                  () -> SHELL.run("cat " + output),
                  said -> said.endsWith("/ui/\n"))
              .lines()
              .toList()
              .getLast();
      var before = DEMO.readyPod("demo-0");
      run("restart demo");
      assertNotEquals(before, DEMO.awaitReadyPod("demo-0"));
      var browser = chromium();
      try {
        browser.manage().timeouts().implicitlyWait(Duration.ofSeconds(30));
        Await.until(
            "the console shows a leader",
            PATIENCE,
            () -> {
              browser.get(url);
              return browser.findElements(By.cssSelector("[data-role=leader]"));
            },
            leaders -> !leaders.isEmpty());
      } finally {
        browser.quit();
      }
    }
  }

  private static ChromeDriver chromium() {
    var driver = new File(SHELL.run("command -v chromedriver").strip());
    return new ChromeDriver(
        new ChromeDriverService.Builder()
            .usingDriverExecutable(driver)
            .withTimeout(PATIENCE)
            .build(),
        new ChromeOptions()
            .setBinary(SHELL.run("command -v chromium").strip())
            .addArguments(
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--no-proxy-server",
                "--disable-background-networking",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"));
  }

  private static String plugin(String arguments) {
    return KUBECTL + "kelvin -n " + SCENARIO.namespace() + " " + arguments;
  }

  private static String run(String arguments) {
    return SHELL.run(plugin(arguments));
  }
}
