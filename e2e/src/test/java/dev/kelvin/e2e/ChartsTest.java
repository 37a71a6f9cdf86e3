package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What is committed twice says the same twice; needs no cluster. */
class ChartsTest {
  private static final String CRD = "kvclusters.kelvin.dev-v1.yml";
  private static final String SCHEMA = "charts/kelvin-cluster/values.schema.json";

  /** Values at the top of the cluster's chart, as other charts have them, and fields of the pod. */
  private static final Map<String, String> POD_VALUES =
      new TreeMap<>(
          Map.of(
              "affinity", "affinity",
              "env", "env",
              "imagePullSecrets", "imagePullSecrets",
              "nodeSelector", "nodeSelector",
              "podAnnotations", "annotations",
              "podLabels", "labels",
              "priorityClassName", "priorityClassName",
              "tolerations", "tolerations",
              "topologySpreadConstraints", "topologySpreadConstraints"));

  @Test
  void theOperatorsChartBringsTheGeneratedResourceTypes() {
    for (var file : List.of(CRD, "kvbackups.kelvin.dev-v1.yml", "kvtenants.kelvin.dev-v1.yml")) {
      assertEquals(
          Project.read("crds/" + file),
          Project.read("charts/kelvin-operator/files/" + file),
          "run: make manifests");
    }
  }

  @Test
  void theOperatorsManifestHasNothingWhoseDeletionTakesClustersAlong() {
    var manifest = Project.read("deploy/operator/kelvin-operator.yaml");
    for (var kind : List.of("CustomResourceDefinition", "Namespace")) {
      assertFalse(manifest.contains("\nkind: " + kind), kind);
    }
  }

  @Test
  void everyAlertNamesItsSectionOfTheManual() {
    JsonNode file =
        Serialization.unmarshal(
            Project.read("charts/kelvin-operator/files/alerts.yaml"), JsonNode.class);
    var alerts = file.findParents("alert");
    assertFalse(alerts.isEmpty());
    var page = Project.read("docs/alerts.md");
    for (var alert : alerts) {
      var name = alert.get("alert").asText();
      assertEquals(
          "docs/alerts.md#" + name.toLowerCase(Locale.ROOT),
          alert.at("/annotations/manual").asText(),
          name);
      var section =
          "(?m)^## %s\n(?i:%s), (.+\n)+\n[^#]"
              .formatted(name, alert.at("/labels/severity").asText());
      assertTrue(
          Pattern.compile(section).matcher(page).find(),
          "docs/alerts.md needs a section "
              + name
              + ", with its severity and meaning, and then what to do");
    }
    assertEquals(alerts.size(), page.lines().filter(line -> line.startsWith("## ")).count());
  }

  @Test
  void chartsHaveTheVersionOfTheImages() {
    for (var chart : List.of("kelvin-operator", "kelvin-cluster")) {
      JsonNode said =
          Serialization.unmarshal(Project.read("charts/" + chart + "/Chart.yaml"), JsonNode.class);
      assertEquals(Project.version(), said.get("version").asText(), chart);
      assertEquals(Project.version(), said.get("appVersion").asText(), chart);
    }
  }

  @Test
  void whatIsBuiltAndStartedWithoutMavenHasTheVersionToo() {
    var version = Project.version();
    assertTrue(Project.read("Dockerfile").contains("\nARG VERSION=" + version + "\n"));
    var images =
        Project.read("compose.yaml").lines().filter(line -> line.contains("image:")).toList();
    assertTrue(
        images.stream().allMatch(line -> line.endsWith("kelvin/node:" + version)),
        "run: scripts/version " + version);
  }

  @Test
  void theAlertsFireInTheRightSituations() {
    var shell = new Shell(Path.of("/dev/null"));
    assumeTrue(shell.attempt("command -v promtool").exit() == 0, "needs promtool");
    shell.run("promtool test rules e2e/src/test/resources/alerts-test.yaml");
  }

  @Test
  void theClusterChartsSchemaIsThatOfTheSpec() throws Exception {
    var mapper = new ObjectMapper();
    var made = mapper.writerWithDefaultPrettyPrinter().writeValueAsString(schema(mapper)) + "\n";
    var file = Path.of("target", "values.schema.json");
    Files.createDirectories(file.getParent());
    Files.writeString(file, made);
    assertTrue(
        Files.exists(Project.ROOT.resolve(SCHEMA)) && Project.read(SCHEMA).equals(made),
        "run: cp e2e/target/values.schema.json " + SCHEMA);
  }

  /** The spec's own, closed to what it does not name, and what the chart adds. */
  private static ObjectNode schema(ObjectMapper mapper) {
    JsonNode crd = Serialization.unmarshal(Project.read("crds/" + CRD), JsonNode.class);
    var spec =
        (ObjectNode) crd.at("/spec/versions/0/schema/openAPIV3Schema/properties/spec").deepCopy();
    assertTrue(spec.path("properties").has("replicas"), "the CRD has another shape");
    close(spec);
    var schema = mapper.createObjectNode();
    schema.put("$schema", "http://json-schema.org/draft-07/schema#");
    schema.put(
        "title", "Values of kelvin-cluster: name, labels, annotations, and a KvCluster's spec");
    schema.setAll(spec);
    var properties = (ObjectNode) schema.get("properties");
    properties.putObject("name").put("type", "string").put("maxLength", 52);
    for (var map : List.of("labels", "annotations")) {
      var added = properties.putObject(map).put("type", "object");
      added.putObject("additionalProperties").put("type", "string");
    }
    POD_VALUES.forEach(
        (value, field) ->
            properties.putObject(value).put("$ref", "#/properties/pod/properties/" + field));
    var job = properties.putObject("waitJob").put("type", "object");
    job.put("additionalProperties", false);
    job.putObject("properties").putObject("enabled").put("type", "boolean");

    // Of a parent chart: its condition, and its values for all.
    properties.putObject("enabled").put("type", "boolean");
    properties.putObject("global").put("type", "object");
    return schema;
  }

  private static void close(JsonNode node) {
    if (node instanceof ObjectNode object) {
      if (object.path("x-kubernetes-int-or-string").asBoolean()) {
        object.remove("anyOf");
        object.putArray("type").add("integer").add("number").add("string");
      }
      object.remove(
          List.of(
              "x-kubernetes-validations",
              "x-kubernetes-int-or-string",
              "x-kubernetes-map-type",
              "x-kubernetes-list-type",
              "x-kubernetes-list-map-keys",
              "default"));
      if (object.path("properties").isObject()
          && !object.path("x-kubernetes-preserve-unknown-fields").asBoolean()) {
        object.put("additionalProperties", false);
      }
      object.remove("x-kubernetes-preserve-unknown-fields");
    }
    node.forEach(ChartsTest::close);
  }
}
