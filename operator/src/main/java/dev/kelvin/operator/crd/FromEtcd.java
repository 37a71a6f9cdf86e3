package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The field {@code spec.bootstrap.fromEtcd}: a running etcd to move in from. */
@NullMarked
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
    value = "self.endpoints.all(e, e.startsWith('https://')) || !has(self.tlsSecretName)",
    message = "with fromEtcd.tlsSecretName, all endpoints begin with https://")
@ValidationRule(
    value = "self.?abandon.orValue(false) || !oldSelf.?abandon.orValue(false)",
    message = "fromEtcd.abandon is final: to migrate again, create another KvCluster")
public record FromEtcd(
    @JsonPropertyDescription(
            "Client URLs of etcd, for example https://etcd-0.etcd-headless.shop.svc:2379. They must work while etcd is not ready, because the cutover makes its probes fail.")
        @Required
        @Size(min = 1, max = 16)
        List<@Pattern("^https?://[^,/@ ]+:[0-9]+$") String> endpoints,
    @JsonPropertyDescription(
            "Secret with etcd's CA (ca.crt), with a client certificate (tls.crt, tls.key), or with both.")
        @Size(min = 1, max = 253)
        @Pattern(Auth.SECRET)
        @Nullable String tlsSecretName,
    @JsonPropertyDescription(
            "Secret with the keys username and password, of a user who has the role root in etcd. The new cluster needs authentication.")
        @Size(min = 1, max = 253)
        @Pattern(Auth.SECRET)
        @Nullable String userSecretName,
    @JsonPropertyDescription(
            "Set it to 1 to stop all writes in etcd, compare the keys and open this cluster. Each number is tried once. To try again after a failure, raise it.")
        @Min(1)
        @Nullable Integer cutover,
    @JsonPropertyDescription(
            "Set it to true to give the migration up. etcd goes on as before, and this cluster is of no further use.")
        @Nullable Boolean abandon) {}
