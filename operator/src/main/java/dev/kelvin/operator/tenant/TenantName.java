package dev.kelvin.operator.tenant;

import com.google.common.hash.Hashing;
import dev.kelvin.operator.crd.KvTenant;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Identifies a KvTenant, and names what it has in a cluster.
 *
 * <p>An account is a user and a role with the same name. This name ends with a digest of the
 * password. So it is never that of somebody else, it tells whether the user has the password of the
 * Secret, and a new password also ends the certificates that name the old user.
 */
record TenantName(String namespace, String name) {
  private static final int DIGEST_CHARS = 12;
  private static final Pattern ACCOUNT =
      Pattern.compile("kvtenant\\.([-a-z0-9]+)\\.([-a-z0-9]+)\\.[0-9a-f]{" + DIGEST_CHARS + "}");

  static TenantName of(KvTenant tenant) {
    return new TenantName(tenant.getMetadata().getNamespace(), tenant.getMetadata().getName());
  }

  /** The KvTenant for which a user or role was made; empty if it is somebody else's. */
  static Optional<TenantName> ofAccount(String account) {
    var parts = ACCOUNT.matcher(account);
    return parts.matches()
        ? Optional.of(new TenantName(parts.group(1), parts.group(2)))
        : Optional.empty();
  }

  /** The name of the tenant in the cluster. */
  String inCluster() {
    return namespace + "." + name;
  }

  String account(String password) {
    var digest = Hashing.sha256().hashString(password, StandardCharsets.UTF_8).toString();
    return "kvtenant." + inCluster() + "." + digest.substring(0, DIGEST_CHARS);
  }
}
