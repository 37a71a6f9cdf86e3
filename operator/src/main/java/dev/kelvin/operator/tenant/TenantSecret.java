package dev.kelvin.operator.tenant;

import dev.kelvin.operator.act.Patches;
import dev.kelvin.operator.certificates.ClientSecret;
import dev.kelvin.operator.crd.KvTenant;
import dev.kelvin.operator.observe.Passwords;
import dev.kelvin.operator.report.Words;
import dev.kelvin.operator.tenant.Obstacle.Reason;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Keeps the Secret of a KvTenant, which is the only record of its password. */
final class TenantSecret {
  /** Marks a Secret whose password somebody has chosen, so that two sites can share it. */
  private static final String KEEP_PASSWORD = "kelvin.dev/keep-password";

  private static final int MIN_PASSWORD_CHARS = 20;

  private TenantSecret() {}

  static String name(KvTenant tenant) {
    return Objects.requireNonNullElse(
        tenant.getSpec().secretName(), tenant.getMetadata().getName() + "-tenant");
  }

  /** Creates or corrects the Secret, and returns the password in it. */
  static String write(KubernetesClient client, KvTenant tenant, ClientSecret content, Instant now)
      throws Obstacle {
    var secrets = client.secrets().inNamespace(tenant.getMetadata().getNamespace());
    var present = Optional.ofNullable(secrets.withName(name(tenant)).get());
    if (present.isPresent() && !isOf(tenant, present.get())) {
      throw new Obstacle(
          Reason.SecretTaken,
          "the Secret %s belongs to somebody else: create the KvTenant with another spec.secretName"
              .formatted(name(tenant)));
    }
    var owner = TenantName.of(tenant);
    var username = present.flatMap(secret -> ClientSecret.text(secret, ClientSecret.USERNAME));
    boolean given =
        present
            .filter(
                secret -> "true".equals(secret.getMetadata().getAnnotations().get(KEEP_PASSWORD)))
            .isPresent();
    var password =
        present
            .flatMap(secret -> ClientSecret.text(secret, ClientSecret.PASSWORD))
            .filter(kept -> given || username.equals(Optional.of(owner.account(kept))))
            .orElseGet(Passwords::randomText);
    if (password.length() < MIN_PASSWORD_CHARS) {
      throw new Obstacle(
          Reason.Refused,
          "the password in the Secret %s needs at least %d characters, because the name of its user has a digest of it"
              .formatted(name(tenant), MIN_PASSWORD_CHARS));
    }
    var data =
        content
            .data(present, owner.account(password), password, tenant.getSpec().prefix(), now)
            .orElseThrow(
                () ->
                    new Obstacle(
                        Reason.CertificatePending, "the nodes do not trust the cluster's CA yet"));
    if (present.isEmpty()) {
      secrets.resource(build(tenant, data)).create();
    } else {
      correct(client, tenant, present.get(), data);
    }
    return password;
  }

  static Obstacle unwritten(KubernetesClientException e) {
    return new Obstacle(Reason.Refused, "the Secret cannot be written: %s".formatted(Words.of(e)));
  }

  private static void correct(
      KubernetesClient client, KvTenant tenant, Secret secret, Map<String, String> data) {
    var meta = secret.getMetadata();
    var labels = new TreeMap<>(meta.getLabels());
    labels.put(KvTenant.SECRET_LABEL, tenant.getMetadata().getName());
    if (!data.equals(secret.getData())
        || !labels.equals(meta.getLabels())
        || meta.getOwnerReferences().isEmpty()) {
      Patches.set(
          client,
          secret,
          Map.of(
              "/data",
              data,
              "/metadata/labels",
              labels,
              "/metadata/ownerReferences",
              owners(tenant)));
    }
  }

  private static boolean isOf(KvTenant tenant, Secret secret) {
    var meta = secret.getMetadata();
    return meta.getOwnerReferences().isEmpty()
        ? tenant.getMetadata().getName().equals(meta.getLabels().get(KvTenant.SECRET_LABEL))
        : meta.getOwnerReferences().stream()
            .anyMatch(owner -> owner.getUid().equals(tenant.getMetadata().getUid()));
  }

  private static Secret build(KvTenant tenant, Map<String, String> data) {
    return new SecretBuilder()
        .withNewMetadata()
        .withName(name(tenant))
        .withNamespace(tenant.getMetadata().getNamespace())
        .addToLabels(KvTenant.SECRET_LABEL, tenant.getMetadata().getName())
        .addToLabels("app.kubernetes.io/managed-by", "kelvin-operator")
        .withOwnerReferences(owners(tenant))
        .endMetadata()
        .withData(data)
        .build();
  }

  private static List<OwnerReference> owners(KvTenant tenant) {
    return List.of(
        new OwnerReferenceBuilder()
            .withApiVersion(tenant.getApiVersion())
            .withKind(tenant.getKind())
            .withName(tenant.getMetadata().getName())
            .withUid(tenant.getMetadata().getUid())
            .withController(true)
            .build());
  }
}
