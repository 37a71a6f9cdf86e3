package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;

/** The field {@code spec.tls}: TLS on all ports of the nodes. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
    value = "self.?secretName.orValue('') == '' || !has(self.issuerRef)",
    message = "set tls.secretName or tls.issuerRef, not both")
public record Tls(
    @JsonPropertyDescription(
            "Set it to false for members without TLS. Default: true if spec.tls is there.")
        Boolean enabled,
    @JsonPropertyDescription(
            "Whether the members also take connections without TLS. Set it to true while applications change to TLS or from it. A new cluster has false.")
        Boolean optional,
    @JsonPropertyDescription(
            "Secret with a certificate for the members (tls.crt, tls.key), and with the CAs of members and clients (ca.crt). A new cluster without this field gets certificates of the operator, and \"\" goes back to those. The certificate must be for clients and servers, and for all pods, for example *.demo-peers.shop.svc. The operator then creates no certificate for applications.")
        @Size(max = 253)
        @Pattern(Auth.SECRET_OR_NONE)
        String secretName,
    @JsonPropertyDescription(
            "Issuer of cert-manager that makes the certificates, instead of the operator. Its CA must be in the Secrets that cert-manager writes (ca.crt).")
        IssuerReference issuerRef,
    @JsonPropertyDescription(
            "Host names and IP addresses at which clients reach the members, in addition to those of the services and pods. For example the name of a load balancer.")
        @Size(max = 64)
        List<@Pattern(HOST) String> extraNames,
    @JsonPropertyDescription(
            "What the certificates of clients mean. Optional, which a new cluster has: a client needs a password, or a certificate whose common name is a user. Without authentication, it is the same as User. User: each client needs a certificate, and its common name is a user. Required: each client needs one, and with auth a password, too. None: clients need only a password. Members always check each other's certificates. A change causes a rolling update.")
        ClientCertificates clientCertificates) {
  /** The names are those in the spec. */
  public enum ClientCertificates {
    Optional,
    User,
    Required,
    None
  }

  /** A name, which can begin with a wildcard, or an address. A port cannot follow. */
  private static final String HOST =
      "^((\\*\\.)?[0-9A-Za-z]([-0-9A-Za-z.]*[0-9A-Za-z])?|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:]*)$";
}
