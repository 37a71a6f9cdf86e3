package dev.kelvin.kubectl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.cli.Main;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands that need no node, with a stand-in for kubectl. */
@Timeout(60)
class PluginTest {
  private static final String DEMO = "get kvclusters.kelvin.dev demo";
  private static final String COPY = "get kvclusters.kelvin.dev copy";
  private static final String BACKUP = "backup: {target: {url: 's3://b/demo'}}";
  private static final String READY =
      "conditions: [{type: Ready, status: 'True'}, {type: Available, status: 'True'}]";
  private static final String REPLACING =
      "operation: {kind: Replace}, conditions: [{type: Progressing, status: 'True', message: '%s'}]";
  private static final String NO_FREE_NODE =
      "operation: {kind: Replace}, conditions: [{type: Available, status: 'True'}, {type: Stalled, status: 'True', reason: NoFreeNode, message: 'all have a member'}]";
  private static final String WITHDRAWAL = "annotate demo kelvin.dev/replace-";

  @TempDir Path dir;
  private String kubectl;
  private String out;
  private String err;

  @BeforeEach
  void install() throws IOException {
    kubectl =
        Files.createSymbolicLink(
                dir.resolve("kubectl"), Path.of("src/test/resources/kubectl").toAbsolutePath())
            .toString();
    answer("config view", "staging");
    answer(DEMO, cluster("demo", BACKUP, READY));
    answer("get pods", pods("old", "True"));
  }

  private void answer(String request, String text) throws IOException {
    Files.writeString(dir.resolve(request), text);
  }

  private String read(String file) throws IOException {
    return Files.readString(dir.resolve(file));
  }

  private static String cluster(String name, String spec, String status) {
    return "{kind: KvCluster, metadata: {name: %s, namespace: shop, generation: 1}, spec: {replicas: 1, %s}, status: {observedGeneration: 1, clusterId: c1, %s}}"
        .formatted(name, spec, status);
  }

  private static String pods(String uid, String ready) {
    return "{items: [{metadata: {name: demo-0, uid: %s}, status: {conditions: [{type: Ready, status: '%s'}]}}]}"
        .formatted(uid, ready);
  }

  private void run(int exit, String line) {
    var output = new ByteArrayOutputStream();
    var errors = new ByteArrayOutputStream();
    int code =
        Main.run(
            Plugin.program(kubectl),
            line.split(" "),
            Map.of(),
            InputStream.nullInputStream(),
            output,
            new PrintStream(errors, true, UTF_8));
    out = output.toString(UTF_8);
    err = errors.toString(UTF_8);
    assertEquals(exit, code, out + err);
  }

  private static void assertHas(String text, String... parts) {
    for (var part : parts) {
      assertTrue(text.contains(part), part + " is not in " + text);
    }
  }

  @Test
  void aCommandKeepsItsContextAndNamespace() throws IOException {
    run(0, "status demo");
    assertHas(read("calls").lines().toList().getLast(), "--context=staging --namespace=shop");
    run(0, "-n shop status demo --context live --kubeconfig=k -o json");
    assertHas(
        read("calls"),
        "demo --ignore-not-found --output=json --context=live --kubeconfig=k --namespace=shop");
    assertTrue(Tree.parse(out).is("ready"));
  }

  @ParameterizedTest
  @CsvSource({"--context", "--namespace", "--kubeconfig"})
  void anEmptyVariableDoesNotLeadToTheCurrentCluster(String option) {
    run(2, "restart demo " + option + "=");
    assertHas(err, option + ": must not be empty");
  }

  @Test
  void statusBeginsWithWhatIsWrong() throws IOException {
    answer(
        DEMO,
        cluster(
            "demo",
            BACKUP,
            "members: [{pod: demo-1, id: a1}], conditions: [{type: Available, status: 'False', message: 'too few'}, {type: Degraded, status: 'True', reason: QuorumLost, message: 'too few answer'}]"));
    run(1, "status demo");
    assertTrue(out.startsWith("shop/demo does not serve.\n  QuorumLost: too few answer\n\n"), out);
    assertHas(out, "NoPod", "demo-0");
  }

  @Test
  void aHibernatedClusterHasNoProblem() throws IOException {
    answer(
        DEMO,
        cluster(
            "demo",
            BACKUP + ", hibernate: true",
            "conditions: [{type: Ready, status: 'True'}, {type: Available, status: 'False'}, {type: Hibernated, status: 'True'}]"));
    answer("get pods", "{items: []}");
    run(0, "status demo");
    assertTrue(out.startsWith("shop/demo hibernates.\n\n"), out);
    assertHas(out, "stopped");
  }

  @Test
  void statusDoesNotTrustAnAbsentOperator() throws IOException {
    answer("get pods", pods("old", "False"));
    run(1, "status demo");
    assertHas(out, "StatusOutdated", "demo-0 is not ready");
  }

  @Test
  void aStatusThatNobodyConfirmsShowsNoHealth() throws IOException {
    var status =
        READY
            + ", readyReplicas: 1, members: [{pod: demo-0, healthy: true}], backup: {healthy: true, restorableTo: {}}, confirmedAt: '%s'";
    var now = Instant.now();
    answer(DEMO, cluster("demo", BACKUP, status.formatted(now)));
    run(0, "status demo");
    assertHas(out, "1 of 1 are healthy", "healthy, ", " yes ", now.toString());
    answer(DEMO, cluster("demo", BACKUP, status.formatted(now.minusSeconds(100))));
    run(1, "status demo");
    assertHas(out, "is in an unknown state", "StatusOutdated: no operator has confirmed");
    assertFalse(out.contains("healthy") || out.contains(" yes "), out);
  }

  @Test
  void anOperatorThatGetsNoAnswerDoesNotCallTheMembersUnhealthy() throws IOException {
    var status =
        "members: [{pod: demo-0, id: a0, role: Leader, healthy: false, lag: 4711}], conditions: [{type: Available, status: %s, reason: %s, message: 'no answer'}]";
    answer(DEMO, cluster("demo", BACKUP, status.formatted("Unknown", "MembersUnreachable")));
    run(1, "status demo");
    assertHas(
        out, "may serve", "MembersUnreachable: no answer", "was Leader", "last known members");
    assertTrue(out.matches("(?s).*Members: +unknown.*was Leader +unknown +- .*"), out);

    answer(DEMO, cluster("demo", BACKUP, status.formatted("'False'", "QuorumLost")));
    run(1, "status demo");
    assertHas(out, "does not serve", "0 of 1 are healthy", "last known members");
    assertTrue(out.matches("(?s).*was Leader +no +- .*"), out);
  }

  @Test
  void aSpareCountsAsAMember() throws IOException {
    var members = ", readyReplicas: 2, members: [{role: Leader}, {role: Follower}]";
    answer(DEMO, cluster("demo", BACKUP, READY + members));
    run(0, "status demo");
    assertHas(out, "2 of 2 are healthy");
    assertFalse(out.contains("last known"), out);
  }

  @Test
  void aBackupWithoutASnapshotIsNotCalledHealthy() throws IOException {
    answer(DEMO, cluster("demo", BACKUP, READY + ", backup: {healthy: true}"));
    run(0, "status demo");
    assertHas(out, "nothing to restore yet");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      status other | | 3 | has no KvCluster other
      status -- --all | | 2 | lower-case letters
      etcdctl version | | 2 | unknown command
      ctl demo -- admin status | | 2 | kubectl exec demo-0
      ctl demo -- get k | | 5 | no running pod
      backup demo | tls: {} | 1 | has no spec.backup
      restart demo --timeout soon | | 2 | must be a duration
      restart demo | paused: true | 1 | is paused
          restart demo | hibernate: true | 1 | set spec.hibernate to false
          backup demo | hibernate: true, backup: {} | 1 | set spec.hibernate to false
          ctl demo -- get k | hibernate: true | 1 | set spec.hibernate to false
      restart demo | storage: {ephemeral: Disk} | 1 | would end with its only pod
      replace demo | | 2 | such as demo-0
      replace other-0 | | 3 | has no KvCluster other
      replace demo-1 | | 1 | are demo-0 to demo-0
      replace demo-0 | | 1 | demo-0 has no member
      replace demo-0 | paused: true | 1 | is paused
      replace demo-0 --force | hibernate: true | 1 | set spec.hibernate to false
      replace demo-0 --cancel | | 1 | nobody has asked
      replace demo-0 --cancel --force | | 2 | either --cancel or --force
      restore copy | | 2 | --from CLUSTER
      restore demo --from demo | | 1 | demo exists
      restore earlier --from demo | | 1 | data in data-earlier-2
      restore copy --from demo --at 2027-01-02T14:02:00 | | 2 | needs a zone
      restore copy --from demo --at 5 --backup b | | 2 | leave out --at
      """)
  void aMistakeIsExplainedAndChangesNothing(String line, String spec, int exit, String words)
      throws IOException {
    answer(DEMO, cluster("demo", Objects.requireNonNullElse(spec, BACKUP), READY));
    answer("get persistentvolumeclaims", "{items: [{metadata: {name: data-earlier-2}}]}");
    answer("calls", "");
    run(exit, line);
    assertHas(err, words);
    assertTrue(read("calls").lines().allMatch(call -> call.matches("(get|config) .*")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      phase: Completed, revision: 7 | 1m | 0 | is Completed: revision 7
      phase: Failed, message: BucketMissing | 1m | 1 | is Failed: BucketMissing
      phase: Running | 1ms | 1 | not done after 1ms
      """)
  void backupWaitsForTheResult(String status, String timeout, int exit, String words)
      throws IOException {
    answer("create", "{metadata: {name: b}, status: {phase: Pending, message: 'must run'}}");
    answer("get kvbackups.kelvin.dev b", "{metadata: {name: b}, status: {%s}}".formatted(status));
    run(exit, "backup demo --timeout " + timeout);
    assertHas(out + err, words);
    assertFalse(err.contains("must run"), err);
  }

  @Test
  void restartWaitsForNewPods() throws IOException {
    run(1, "restart demo --timeout 1ms");
    answer("get pods.next", pods("new", "True"));
    run(0, "restart demo");
  }

  /** Three healthy members, of which demo-1 has this ID. */
  private static String three(String request, String id, String status) {
    return """
        {metadata: {name: demo, namespace: shop, generation: 1, annotations: {%s}}, spec: {replicas: 3},
         status: {observedGeneration: 1, confirmedAt: '%s', %s, members: [{pod: demo-0, id: a0, healthy: true},
           {pod: demo-1, id: %s, healthy: true}, {pod: demo-2, id: a2, role: Follower, healthy: true}]}}
        """
        .formatted(
            request.isEmpty() ? "" : "'kelvin.dev/replace': " + request, Instant.now(), status, id);
  }

  /** Two ready pods beside demo-1. */
  private static String threePods(String metadata, String ready) {
    var pod = "{metadata: {name: demo-%d, %s}, status: {conditions: [{type: Ready, status: %s}]}}";
    return "{items: [%s, %s, %s]}"
        .formatted(
            pod.formatted(0, "uid: u0", "True"),
            pod.formatted(1, metadata, ready),
            pod.formatted(2, "uid: u2", "True"));
  }

  private void answers(String request, String... texts) throws IOException {
    for (int i = 0; i < texts.length; i++) {
      answer(request + ".next".repeat(i), texts[i]);
    }
  }

  private List<String> changes() throws IOException {
    return read("calls")
        .lines()
        .filter(call -> !call.matches("(get|config) .*"))
        .map(call -> call.replaceAll(" (kvclusters.kelvin.dev|--(?!force=true)\\S+)", ""))
        .toList();
  }

  @Test
  void replaceAsksTheOperatorAndWaitsUntilTheSpareIsGone() throws IOException {
    answers(
        DEMO,
        three("", "a1", READY),
        three("a1", "a1", READY),
        three("a1", "a1", REPLACING.formatted("waiting for demo-3")),
        three("a1", "b1", REPLACING.formatted("demo-3 leaves")),
        three("a1", "b1", READY));
    run(0, "replace demo-1");
    assertHas(err, "waiting for the operator", "waiting for demo-3", "demo-3 leaves");
    assertEquals("demo-1 has the new member b1\n", out);
    assertEquals(List.of("annotate demo kelvin.dev/replace=a1", WITHDRAWAL), changes());
  }

  @Test
  void aStalledReplacementSaysWhatIsLackingAndCanBeResumed() throws IOException {
    answer(DEMO, three("a1", "a1", NO_FREE_NODE));
    run(1, "replace demo-1");
    assertHas(err, "NoFreeNode: all have a member", "--cancel and --force");
    assertEquals(List.of(), changes());
    answers(DEMO, three("a1", "a1", REPLACING.formatted("goes on")), three("a1", "b1", READY));
    run(0, "replace demo-1");
    assertEquals(List.of(WITHDRAWAL), changes());
  }

  @Test
  void replaceEndsIfThePodIsScaledAway() throws IOException {
    var asked = three("a1", "a1", READY);
    answers(DEMO, asked, asked.replace("replicas: 3", "replicas: 1"));
    run(1, "replace demo-1");
    assertHas(err, "the cluster was scaled down");
    assertEquals(List.of(WITHDRAWAL), changes());
  }

  @Test
  void forceDeletesNothingForAClassThatDoesNotExist() throws IOException {
    answer(
        DEMO,
        three("", "a1", NO_FREE_NODE)
            .replace("replicas: 3", "replicas: 3, storage: {storageClassName: fsat}"));
    answer("get pods", threePods("uid: old", "True"));
    run(1, "replace demo-1 --force");
    assertHas(err, "no storage class fsat");
    assertEquals(List.of(), changes());
  }

  @Test
  void replaceStopsWaitingIfSomebodyCancels() throws IOException {
    answers(DEMO, three("a1", "a1", READY), three("", "a1", READY));
    run(1, "replace demo-1");
    assertHas(err, "withdrawn the request");
  }

  @ParameterizedTest
  @CsvSource({"a1, demo-1 keeps its member", "b1, removed already"})
  void aReplacementIsCancelled(String id, String words) throws IOException {
    answer(DEMO, three("a1", id, NO_FREE_NODE));
    run(0, "replace demo-1 --cancel");
    assertHas(out, words);
    assertEquals(List.of(WITHDRAWAL), changes());
  }

  @Test
  void onlyOneMemberIsReplacedAtATime() throws IOException {
    answer(DEMO, three("a2", "a1", READY));
    for (var option : List.of("", " --force", " --cancel")) {
      run(1, "replace demo-1" + option);
      assertHas(err, "demo-2 is being replaced");
    }
    answer(DEMO, three("", "a1", REPLACING.formatted("demo-0 is damaged")));
    run(1, "replace demo-1");
    assertHas(err, "another replacement is in progress (demo-0 is damaged)");
    assertEquals(List.of(), changes());
  }

  @ParameterizedTest
  @CsvSource({"0, False, false", "60, True, false", "60, False, true"})
  void forceDeletesClaimAndPodAndForcesOnlyAPodThatNobodyStops(
      int overdueSeconds, String ready, boolean forced) throws IOException {
    var stalled = three("", "a1", NO_FREE_NODE);
    answers(DEMO, three("a1", "a1", NO_FREE_NODE), stalled, stalled, three("", "b1", READY));
    var deleted =
        "uid: %s, deletionTimestamp: '" + Instant.now().minusSeconds(overdueSeconds) + "'";
    answers(
        "get pods",
        threePods("uid: old", ready),
        threePods(deleted.formatted("old"), ready),
        threePods(deleted.formatted("new"), ready));
    run(0, "replace demo-1 --force");
    var expected =
        List.of(
            WITHDRAWAL,
            "delete persistentvolumeclaim data-demo-1",
            "delete pod demo-1",
            "delete pod demo-1 --force=true");
    assertEquals(expected.subList(0, forced ? 4 : 3), changes());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
      confirmedAt: '[^']*' | confirmedAt: '2020-01-01T00:00:00Z' | no operator has confirmed
      confirmedAt | other | has not seen the last change
      generation: 1 | generation: 2 | has not seen the last change
      Available, status: 'True' | Available, status: Unknown | may not serve
      role: Follower | role: Learner | at least 3 voters, and demo has 2
      a0, healthy: true | a0, healthy: false | demo-0 is not healthy
      uid: u2 | deletionTimestamp: now | demo-2 is not healthy
      type: Ready, status: 'True' | type: AtRisk, message: 'demo-1 keeps writes that the cluster lacks (x)' | the only copy
      """)
  void forceRisksNeitherTheQuorumNorData(String healthy, String flaw, String words)
      throws IOException {
    answer(DEMO, three("", "a1", READY).replaceFirst(healthy, flaw));
    answer("get pods", threePods("uid: old", "True").replaceFirst(healthy, flaw));
    run(1, "replace demo-1 --force --timeout 1ms");
    assertHas(err, words);
    assertEquals(List.of(), changes());
  }

  @ParameterizedTest
  @CsvSource({
    "True, True, Upkeep, 1",
    "True, False, UsersUnknown, 1",
    "False, False, NoLeader, 1",
    "True, False, BackupFails, 0"
  })
  void aDegradedPrimaryIsAnnouncedWhenItHasItsOwnPasswords(
      String available, String progressing, String reason, int exit) throws IOException {
    var primary =
        "role: Primary, conditions: [{type: Available, status: %s}, {type: Progressing, status: %s, reason: %s}, {type: Degraded, status: True, reason: BackupFails}]"
            .formatted(available, progressing, reason);
    answers(
        DEMO,
        cluster("demo", "standby: true", "role: Standby, standby: {epoch: 1, revision: 7}"),
        cluster("demo", "standby: false", primary));
    run(exit, "failover demo --yes --timeout 1ms");
    assertHas(err, exit == 0 ? "is degraded: BackupFails" : "not done after");
  }

  @Test
  void aFailoverBeginsAgainIfTheStatusLackedAPromotion() throws IOException {
    var standby = "role: Standby, standby: {epoch: %d, revision: %d, lagSeconds: 2}";
    answer(DEMO, cluster("demo", "standby: true", standby.formatted(1, 7)));
    answer(DEMO + ".next", cluster("demo", "standby: false", standby.formatted(2, 9)));
    answer(DEMO + ".next.next", cluster("demo", "standby: true", standby.formatted(2, 9)));
    answer(DEMO + ".next.next.next", cluster("demo", "standby: false", "role: Primary, " + READY));
    run(0, "failover demo --yes --timeout 5s");
    assertHas(err, "has revision 7", "out of date", "has revision 9");
    assertHas(
        read("calls"),
        "{\"standby\":false,\"failover\":2}",
        "{\"standby\":true}",
        "{\"standby\":false,\"failover\":3}");
  }

  @Test
  void aRestoredCopySharesNoTargetAndNoAddress() throws IOException {
    answer(
        DEMO,
        cluster(
            "demo",
            BACKUP
                + ", tls: {secretName: own}, auth: {}, services: {}, pod: {labels: {a: b}}, hibernate: true, recovery: {}, bootstrap: {fromEtcd: {}}",
            READY));
    answer("create", cluster("copy", "tls: {}", READY + ", restored: {revision: 9}"));
    answer(COPY + ".next", read("create"));
    run(0, "restore copy --from demo --at 2027-01-02T15:02+01:00");
    assertHas(out, "with revision 9");
    assertHas(err, "spec.backup, spec.services, spec.tls.secretName");
    assertEquals(
        Tree.parse(
            "{replicas: 1, tls: {}, auth: {}, pod: {}, bootstrap: {fromBackup: {target: {url: 's3://b/demo'}, at: '2027-01-02T14:02:00Z'}}}"),
        Tree.parse(read("input")).at("spec"));
  }

  @Test
  void aRestoredCopyIsAsClosedAsItsSourceAndNeverOpenByOmission() throws IOException {
    var kept =
        "{tls: {enabled: true, clientCertificates: Required, secretName: own}, auth: {enabled: false}, network: {from: [{}]}}";
    answer(DEMO, cluster("demo", BACKUP, READY + ", access: '%s'".formatted(kept)));
    run(0, "restore copy --from demo --dry-run");
    var spec = Tree.parse(out).at("spec");
    assertEquals(Tree.parse("{enabled: true, clientCertificates: Required}"), spec.at("tls"));
    assertTrue(spec.has("network.from"));
    assertFalse(spec.has("auth"));
  }

  @Test
  void aProgramGetsPortAndCredentialsAndLeavesNoFile() throws IOException {
    answer(
        DEMO, cluster("demo", BACKUP, "access: '{tls: {enabled: true}, auth: {enabled: true}}'"));
    answer(
        "get pods",
        "{items: [{metadata: {name: demo-0, annotations: {'kelvin.dev/tls': REQUIRED}}, status: {containerStatuses: [{name: kelvin, state: {running: {}}}]}}]}");
    answer("port-forward demo-0 :2379", "Forwarding from 127.0.0.1:1 -> 2379\n");
    answer(
        "get secret demo-client-tls", "{data: {ca.crt: 'Y2E=', tls.crt: 'Y3J0', tls.key: 'a2V5'}}");
    answer("get secret demo-app", "{data: {password: 'cGVu'}}");
    answer(
        "program",
        """
        cd "${0%/*}"
        echo "$ETCDCTL_ENDPOINTS $ETCDCTL_USER $KELVIN_PASSWORD $(cat "$ETCDCTL_CACERT" "$KELVIN_KEY")" > seen
        ls -ld "${KELVIN_KEY%/*}" > directory
        exit 7
        """);

    run(7, "exec demo --login app -- sh " + dir.resolve("program"));
    assertEquals("https://127.0.0.1:1 app pen cakey\n", read("seen"));
    assertTrue(read("directory").startsWith("drwx------"), read("directory"));
    assertFalse(Files.exists(Path.of(read("directory").strip().replaceFirst(".*? /", "/"))));

    run(1, "exec demo --login app -- no-such-program");
    assertHas(err, "no-such-program");
  }

  @Test
  void theRulesOfACopyPlaceTheCopy() throws IOException {
    var rules =
        """
        affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
          {labelSelector: {matchLabels: {'app.kubernetes.io/name': kelvin, 'app.kubernetes.io/instance': %s}}},
          {labelSelector: {matchLabels: {'app.kubernetes.io/instance': noisy, tier: batch}}}]}},
        topologySpreadConstraints: [{labelSelector: {matchExpressions: [{key: '%s', operator: In, values: [%s]}]}}]
        """;
    var pod = ", pod: {labels: {tier: store}, " + rules.formatted("demo", "tier", "store") + "}";
    answer(DEMO, cluster("demo", BACKUP + pod, READY));
    run(0, "restore copy --from demo --dry-run");
    assertEquals(
        Tree.parse("{" + rules.formatted("copy", "app.kubernetes.io/instance", "copy") + "}"),
        Tree.parse(out).at("spec.pod"));
  }

  @ParameterizedTest
  @CsvSource({"other, 0", "kelvin.dev/founding, 1"})
  void onlyAClaimWithDataIsInTheWayOfARestore(String annotation, int exit) throws IOException {
    answer(
        "get persistentvolumeclaims",
        "{items: [{metadata: {name: data-copy-0, labels: {'app.kubernetes.io/managed-by': kelvin-operator}, annotations: {'%s': 'c1/d1'}}}]}"
            .formatted(annotation));
    run(exit, "restore copy --from demo --dry-run");
  }

  @Test
  void aRestoreThatWaitsSaysWhatIsWrong() throws IOException {
    var copy =
        cluster(
            "copy",
            "tls: {}",
            "conditions: [{type: Progressing, status: 'True', message: 'waiting for copy-0'}, {type: Degraded, status: 'True', reason: PodsNotRunning, message: Unschedulable}]");
    answer("create", copy);
    answer(COPY + ".next", copy);
    run(1, "restore copy --from demo --timeout 1ms");
    assertHas(err, "waiting for copy-0; PodsNotRunning: Unschedulable");
  }

  @Test
  void aLostClusterComesBackFromItsManifestWithItsTarget() throws IOException {
    answer("create", "{kind: Secret}\n" + cluster("lost", BACKUP, READY));
    run(0, "restore lost -f lost.yaml --dry-run");
    assertEquals("s3://b/demo", Tree.parse(out).text("spec.backup.target.url"));
  }

  @Test
  void aRestoreThatFailsSaysWhy() throws IOException {
    answer(
        "create",
        cluster(
            "copy",
            "tls: {}",
            "conditions: [{type: Stalled, status: 'True', reason: RestoreFails, message: WrongCredentials}]"));
    run(1, "restore copy --from demo");
    assertHas(err, "RestoreFails: WrongCredentials");
  }

  @Test
  void theReportOfABrokenClusterHasNoSecret() throws IOException {
    answer(
        DEMO,
        cluster(
            "demo",
            """
        backup: {target: {endpoint: 'https://ann:hush-1@s3'}},
        pod: {annotations: {vault: hush-2}, volumes: [{name: v, csi: {volumeAttributes: {key: hush-3}}}],
          env: [{name: KELVIN_ROOT_PASSWORD, value: hush-4}, {name: KELVIN_MAX_TXN_OPS, value: '4711'}]}
        """,
            "conditions: [{type: Degraded, status: 'True', message: 'it said hush-5-at-exit, exit code 1: hush-5-a'}]"));
    answer(
        "get pods",
        """
        {items: [{kind: Pod,
          metadata: {name: demo-0, namespace: shop, annotations: {'kubectl.kubernetes.io/last-applied-configuration': hush-6}},
          spec: {containers: [{name: kelvin, env: [{name: OTHER, value: hush-7-long}]}, {name: side, args: [hush-8]}]},
          status: {containerStatuses: [{name: kelvin, restartCount: 1},
            {name: side, state: {terminated: {message: hush-5-at-exit}}}]}}]}
        """);
    answer("get pods.next", "{items: [{metadata: {name: operator, namespace: system}}]}");
    answer(
        "get events",
        """
        {items: [{involvedObject: {kind: Pod, name: demo-0, fieldPath: 'spec.containers{side}'}, message: hush-9},
          {involvedObject: {kind: Pod, name: other}, message: hush-10},
          {involvedObject: {kind: KvCluster, name: demo}, message: founded}]}
        """);
    answer(
        "logs demo-0", "Picked up JDK_JAVA_OPTIONS: -Dp=hush-11\ndisk short: hush-4 hush-7-long\n");
    answer(
        "logs operator",
        "2027 INFO shop/demo: is to join\n2027 WARN bank/hush: fails\nCaused by: hush-12\n");
    answer("get jobs.error", "Forbidden");
    answer("port-forward demo-0 :2381.error", "pod is not running");
    var file = dir.resolve("report.zip");

    run(0, "report demo -f " + file);

    var all = new StringBuilder();
    try (var zip = new ZipFile(file.toFile())) {
      for (var entry : zip.stream().toList()) {
        all.append(entry.getName())
            .append(new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
      }
    }
    assertFalse(all.toString().contains("hush"), all::toString);
    assertHas(
        all.toString(),
        "4711",
        "founded",
        "disk short",
        "kelvin.previous.log",
        "is to join",
        "Forbidden",
        "pod is not running");
    assertFalse(read("calls").matches("(?s).*(get secret|=side).*"));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    run(1, "report demo -f " + file);
    assertHas(err, "exists");
  }

  @ParameterizedTest
  @CsvSource({
    "res, restore restart :4",
    "'replace ', demo-0 :4",
    "replace demo-0 --ca, --cancel :4",
    "'-n shop status ', demo :4",
    "restore new --from=d, demo :4",
    "console demo --lo, --login :4",
    "'status demo -o ', json :4",
    "ctl demo -- lease gr, grant :4",
    "'restore new -f ', :0"
  })
  void wordsAreCompleted(String typed, String offered) throws IOException {
    answer("get kvclusters.kelvin.dev", "{items: [{metadata: {name: demo}}]}");
    var lines = Completions.of(Plugin.program(kubectl), List.of(typed.split(" ", -1)), kubectl);
    assertEquals(offered, lines.replaceAll("(\t.*)?\n", " ").strip());
  }
}
