package dev.kelvin.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.certificates.CertificateFiles;
import dev.kelvin.operator.certificates.ClientSecret;
import dev.kelvin.operator.certificates.OwnAuthority;
import dev.kelvin.operator.children.Access;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.crd.KvCluster;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class UserSecretsTest {
  private final Map<String, Secret> stored = new HashMap<>();
  private Instant now = Instant.now();
  private final CertificateFiles authority = OwnAuthority.create("demo", now);

  private static KvCluster cluster(String spec) {
    return Serialization.unmarshal(
        "metadata: {name: demo, namespace: shop, uid: u-1}\nspec: %s\nstatus: {access: '%s'}"
            .formatted(spec, Access.OF_NEW_CLUSTER.text()),
        KvCluster.class);
  }

  /** Stores the changes, and returns their users. */
  private Set<String> write(String spec) {
    var cluster = cluster(spec);
    var nodes = OwnAuthority.issue(authority, "demo-node", List.of(), now);
    var certificates =
        new Secrets(
            Children.certificate(cluster, "demo-ca-tls", Map.of(), authority.data()),
            null,
            Children.certificate(cluster, "demo-node-tls", Map.of(), nodes.data()),
            null,
            false,
            Optional.empty());
    var changes =
        UserSecrets.changes(
            cluster, certificates, name -> Optional.ofNullable(stored.get(name)), now);
    changes.forEach(
        (user, change) ->
            stored.put(
                "demo-" + user,
                new SecretBuilder()
                    .withMetadata(Children.lasting(cluster, "demo-" + user))
                    .withData(change.data())
                    .build()));
    return changes.keySet();
  }

  private String ofApp(String key) {
    return Optional.ofNullable(stored.get("demo-app"))
        .flatMap(secret -> ClientSecret.text(secret, key))
        .orElse("");
  }

  @Test
  void eachUserWithoutAPasswordSecretGetsItsSecretOnce() {
    var spec = "{auth: {users: [{name: web}, {name: shop, passwordSecret: {name: p}}]}}";
    assertEquals(Set.of("app", "web"), write(spec));
    assertEquals(Set.of(), write(spec));
    assertEquals("https://demo-client.shop.svc:2379", ofApp("endpoints"));
    assertEquals(ofApp("password"), Passwords.read(cluster(spec), stored::get).known().get("app"));
  }

  @Test
  void thePasswordOutlastsARenewalAndTheEndOfTls() {
    write("{}");
    var password = ofApp("password");
    var certificate = ofApp("tls.crt");
    now = now.plus(Duration.ofDays(250));
    write("{}");
    assertNotEquals(certificate, ofApp("tls.crt"));
    write("{tls: {enabled: false}}");
    assertEquals("http://demo-client.shop.svc:2379", ofApp("endpoints"));
    assertEquals("", ofApp("tls.crt"));
    assertEquals(password, ofApp("password"));
  }

  @Test
  void withAnotherCaItHasNoCertificate() {
    write("{tls: {secretName: own}}");
    assertTrue(ofApp("ca.crt").startsWith("-----BEGIN"));
    assertEquals("", ofApp("tls.key"));
  }

  /** The operators of other databases give their Secrets the same name. */
  @Test
  void theSecretOfSomebodyElseIsNeitherChangedNorUsed() {
    stored.put(
        "demo-app",
        new SecretBuilder()
            .withNewMetadata()
            .withName("demo-app")
            .endMetadata()
            .addToData("password", "cGc=")
            .build());
    assertEquals(Set.of(), write("{}"));
    assertEquals(Set.of("app"), Passwords.read(cluster("{}"), stored::get).missing().keySet());
  }
}
