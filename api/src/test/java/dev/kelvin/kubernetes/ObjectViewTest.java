package dev.kelvin.kubernetes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.kubernetes.client.proto.V1;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.schema.CoreSchema;

class ObjectViewTest {
  private static final ObjectView USUAL = new ObjectView(false, false, 100_000);
  private static final ObjectView ALL = new ObjectView(true, true, 100_000);
  private static final Pattern CONTROL = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}&&[^\\n]]");

  private static final String POD =
      """
      metadata {
        name: "web" generateName: "" generation: 0 creationTimestamp { seconds: 1798898600 }
        labels { key: "app.kubernetes.io/name" value: "true" }
        managedFields { manager: "kubectl" fieldsV1 { Raw: '{"f:spec":{}}' } }
      }
      spec {
        hostNetwork: false priority: 0
        volumes { name: "v" volumeSource { configMap { localObjectReference { name: "c" } } } }
        containers {
          name: "app" image: "web:1" args: "a" args: "b"
          resources { limits { key: "cpu" value { string: "1" } } }
          livenessProbe { handler { tcpSocket { port { type: 0 intVal: 80 strVal: "" } } } }
          startupProbe { handler { tcpSocket { port { type: 1 intVal: 0 strVal: "http" } } } }
        }
      }
      status { conditions { type: "Ready" lastProbeTime {} } containerStatuses { imageID: "" } }
      """;

  /** As Kubernetes writes it: text as bytes, and bytes with the tag 22. */
  private static final ByteString CBOR =
      latin(
          "\331\331\367\244\104kind\103Cat\112apiVersion\104a/v1\101b\326\101\377\101n\202\1\366");

  private static ByteString latin(String bytes) {
    return ByteString.copyFrom(bytes, ISO_8859_1);
  }

  private static ByteString field(int number, ByteString bytes) {
    var field = UnknownFieldSet.Field.newBuilder().addLengthDelimited(bytes).build();
    return UnknownFieldSet.newBuilder().addField(number, field).build().toByteString();
  }

  private static ByteString stored(String apiVersion, String kind, ByteString object) {
    var type = field(1, latin(apiVersion)).concat(field(2, latin(kind)));
    return latin("k8s\0").concat(field(1, type)).concat(field(2, object));
  }

  private static ByteString stored(Message.Builder object, String text) throws IOException {
    TextFormat.merge(text, object);
    return stored("v1", object.getDescriptorForType().getName(), object.build().toByteString());
  }

  private static ByteString pod(String text) throws IOException {
    return stored(V1.Pod.newBuilder(), text);
  }

  private static ByteString json(String kind, String fields) {
    return ByteString.copyFromUtf8(
        "{\"kind\":\"" + kind + "\",\"apiVersion\":\"v1\"," + fields + "}");
  }

  private static String yaml(ObjectView view, ByteString value) {
    return view.yaml(value).orElseThrow().text();
  }

  private static String difference(ByteString before, ByteString after) {
    return USUAL.difference(before, after).orElseThrow().text();
  }

  private static Object load(String yaml) {
    assertFalse(CONTROL.matcher(yaml).find(), yaml);
    return new Load(LoadSettings.builder().setSchema(new CoreSchema()).build())
        .loadFromString(yaml);
  }

  @Test
  void aPodLooksAsInKubectl() throws IOException {
    assertEquals(
        """
        apiVersion: v1
        kind: Pod
        metadata:
          creationTimestamp: "2027-01-02T14:03:20Z"
          labels:
            app.kubernetes.io/name: "true"
          name: web
        spec:
          containers:
          - args:
            - a
            - b
            image: web:1
            livenessProbe:
              tcpSocket:
                port: 80
            name: app
            resources:
              limits:
                cpu: "1"
            startupProbe:
              tcpSocket:
                port: http
          priority: 0
          volumes:
          - configMap:
              name: c
            name: v
        status:
          conditions:
          - lastProbeTime: null
            type: Ready
          containerStatuses:
          - imageID: ""
        """,
        yaml(USUAL, pod(POD)));
    assertTrue(yaml(ALL, pod(POD)).contains("  - fieldsV1:\n      f:spec: {}\n"));
  }

  @Test
  void aDifferenceNamesFields() throws IOException {
    var changed =
        POD.replace("web:1", "web:2")
            .replace("\"true\"", "\"x\"")
            .replace("args: \"a\"", "args: \"new\" args: \"a\"")
            .replace("hostNetwork: false", "containers { name: \"first\" }");
    assertEquals(
        """
        - metadata.labels[app.kubernetes.io/name]: "true"
        + metadata.labels[app.kubernetes.io/name]: x
        + spec.containers[name=app].args[0]: new
        - spec.containers[name=app].image: web:1
        + spec.containers[name=app].image: web:2
        + spec.containers[name=first]:
        +   name: first
        """,
        difference(pod(POD), pod(changed)));
    assertEquals(
        "# only the managed fields differ\n",
        difference(pod(POD), pod(POD.replace("kubectl", "helm"))));
    assertEquals("- apiVersion: v1\n- kind: Pod\n", difference(pod(""), ByteString.EMPTY));
    assertEquals(
        "- a[0].name: a\n+ a[0].name: b\n- a[1].name: b\n+ a[1].name: a\n",
        difference(
            json("A", "\"a\":[{\"name\":\"a\"},{\"name\":\"b\"}]"),
            json("A", "\"a\":[{\"name\":\"b\"},{\"name\":\"a\"}]")));
  }

  @Test
  void unknownKindsAndFieldsHaveNumbers() {
    var object =
        field(1, field(1, latin("tom")))
            .concat(field(10, latin("\377")))
            .concat(field(2, field(1, latin("a")).concat(field(1, latin("b")))));
    var fields = "\"2\":\n  \"1\":\n  - a\n  - b\n\"10\": /w==\n";
    assertEquals(
        "# this kind is unknown, so its fields have numbers\n"
            + fields
            + "apiVersion: apps.example.com/v1\nkind: Deployment\nmetadata:\n  name: tom\n",
        yaml(USUAL, stored("apps.example.com/v1", "Deployment", object)));
    assertEquals(
        "\"99\": new\napiVersion: v1\nkind: Pod\n",
        yaml(USUAL, stored("v1", "Pod", field(99, latin("new")))));
  }

  @Test
  void cborAndEncryptedValuesAreRecognizedAndOthersAreNot() {
    assertEquals("apiVersion: a/v1\nb: /w==\nkind: Cat\n\"n\":\n- 1\n- null\n", yaml(USUAL, CBOR));
    assertEquals(
        "# encrypted by the API server (provider aescbc, name key1); 25 bytes\n",
        yaml(USUAL, latin("k8s:enc:aescbc:v1:key1:\33\377")));
    for (var other : List.of("", "k8s", "{\"kind\":\"cat\"}", "{cut")) {
      assertEquals(Optional.empty(), USUAL.yaml(latin(other)));
    }
  }

  @Test
  void theDataOfSecretsIsHiddenInEveryForm() throws IOException {
    var applied = "kubectl.kubernetes.io/last-applied-configuration";
    var protobuf =
        stored(
            V1.Secret.newBuilder(),
            "metadata { annotations { key: '%s' value: 'c2VzYW1l' } }".formatted(applied)
                + "data { key: 'password' value: 'sesame' }");
    var json = json("Secret", "\"stringData\":{\"a\":\"c2VzYW1l\"}");
    for (var secret :
        List.of(protobuf, json, stored("v9", "Secret", field(2, latin("c2VzYW1l"))))) {
      assertTrue(yaml(ALL, secret).contains("c2VzYW1l"));
      var shown =
          yaml(USUAL, secret)
              + yaml(USUAL, secret.substring(0, secret.size() - 1))
              + difference(secret, pod(POD))
              + difference(latin("text"), secret);
      assertFalse(shown.contains("c2VzYW1l") || shown.contains("sesame"), shown);
    }
    assertEquals(
        "- data.b: (hidden)\n+ data.b: (hidden)\n",
        difference(
            json("Secret", "\"data\":{\"a\":\"1\",\"b\":\"2\"}"),
            json("Secret", "\"data\":{\"a\":\"1\",\"b\":\"3\"}")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "yes", "Off", "~", "1_000", "0o17", "1:30", "1e3", "2027-01-02", "="})
  void whatAnyYamlWouldReadAsAnotherTypeIsQuoted(String text) {
    assertTrue(yaml(USUAL, json("A", "\"a\":\"" + text + "\"")).startsWith("a: \"" + text + "\""));
  }

  @Test
  void anyTextComesBackFromItsYaml() {
    var parts =
        new ArrayList<>(List.of("true", "null", "---", "...", ": ", " #", "\33[2J", "😀", "\r\n"));
    " \n\n\t\"'\\-.1ae|>{[!&*%ü\0\177\205\233\240"
        .chars()
        .forEach(each -> parts.add(Character.toString(each)));
    for (int unseen : new int[] {0x2028, 0x202e, 0xfeff, 0xffff, 0xe0041}) {
      parts.add(Character.toString(unseen));
    }
    var random = new Random(1);
    for (int i = 0; i < 5000; i++) {
      var text = new StringBuilder();
      random.ints(random.nextInt(6), 0, parts.size()).forEach(at -> text.append(parts.get(at)));
      var quoted = '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
      var yaml = yaml(USUAL, json("A", "\"z\":{" + quoted + ":" + quoted + "}"));
      assertEquals(
          Map.of(text.toString(), text.toString()), ((Map<?, ?>) load(yaml)).get("z"), yaml);
    }
  }

  @ParameterizedTest
  @CsvSource({"0,0s", "999,999ns", "1500000,1.5ms", "-90000000000,-1m30s", "3600000000000,1h0m0s"})
  void durationsAreThoseOfGo(long nanos, String text) {
    assertEquals(text, Times.duration(nanos));
  }

  @Test
  void cutDeepAndHugeValuesGiveAMessage() throws IOException {
    for (var whole : List.of(pod(POD), CBOR, json("A", "\"a\":[1,\"text\"]"))) {
      for (int length = 24; length < whole.size(); length++) {
        assertTrue(yaml(USUAL, whole.substring(0, length)).startsWith("# cannot be decoded: "));
      }
    }
    var nested = latin("\10\1");
    for (int i = 0; i < 1000; i++) {
      nested = field(2, nested);
    }
    for (var deep :
        List.of(
            stored("v1", "Cat", nested),
            json("A", "\"a\":" + "[".repeat(100_000)),
            latin("\331\331\367" + "\201".repeat(100_000)))) {
      assertTrue(yaml(USUAL, deep).contains("nested more than 100 levels deep"));
    }
    assertTrue(
        yaml(USUAL, stored("v1", "Cat", latin("\20\1".repeat(300_000))))
            .contains("more than 200000 fields"));
    var wide = json("A", "\"" + "k".repeat(40_000) + "\":[" + "1,".repeat(100_000) + "1]");
    var other = ByteString.copyFromUtf8(wide.toStringUtf8().replace("1,", "2,"));
    for (var text : List.of(yaml(USUAL, wide), difference(wide, other))) {
      assertTrue(text.length() < 101_000 && text.endsWith("# cut off after 100000 characters\n"));
    }
  }

  /** {@code -Dkelvin.fuzz.rounds} makes it longer. */
  @Test
  void damagedAndRandomBytesGiveYaml() throws IOException {
    var samples =
        List.of(
            pod(POD),
            stored("v1", "Cat", pod(POD).substring(4)),
            CBOR,
            json("Secret", "\"data\":{\"a\":[1.5e3,null,\"\\ud83d\\n\"]}"));
    var random = new Random(1);
    for (int round = 0; round < Integer.getInteger("kelvin.fuzz.rounds", 4000); round++) {
      var sample = samples.get(round % samples.size());
      var bytes = sample.toByteArray();
      int changes = random.nextInt(10) == 0 ? bytes.length : 1 + random.nextInt(3);
      random.ints(changes, 4, bytes.length).forEach(at -> bytes[at] = (byte) random.nextInt());
      var damaged = ByteString.copyFrom(bytes);
      ALL.yaml(damaged).ifPresent(shown -> load(shown.text()));
      var difference = difference(sample, damaged);
      assertTrue(difference.lines().allMatch(line -> line.matches("[-+#] .*")), difference);
      assertFalse(CONTROL.matcher(difference).find(), difference);
    }
  }
}
