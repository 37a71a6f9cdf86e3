package dev.kelvin.operator.certificates;

import dev.kelvin.tls.CertificateNames;
import dev.kelvin.tls.ClientTls;
import dev.kelvin.tls.Credential;
import dev.kelvin.tls.Pem;
import dev.kelvin.tls.TlsFailure;
import dev.kelvin.tls.Trust;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The files in a Secret with a certificate.
 *
 * @param credential the certificate and the key in the first two files
 * @param authorities the CAs that the owner of the certificate trusts
 */
public record CertificateFiles(
    Pem certificate, Pem key, Credential credential, Authorities authorities) {
  private static final String CERTIFICATE = "tls.crt";
  private static final String KEY = "tls.key";
  static final String AUTHORITIES = "ca.crt";

  /** What Java calls the key exchange of TLS 1.3, which the certificate does not determine. */
  private static final String ANY_KEY_EXCHANGE = "UNKNOWN";

  /**
   * @throws IOException if the key is not that of the certificate
   */
  static CertificateFiles of(Pem certificate, Pem key, Authorities authorities) throws IOException {
    return new CertificateFiles(certificate, key, Credential.of(certificate, key), authorities);
  }

  /**
   * @throws IOException if a file is missing or cannot be used; the message names it
   */
  public static CertificateFiles of(Secret secret) throws IOException {
    return of(
        file(secret, CERTIFICATE), file(secret, KEY), Authorities.in(file(secret, AUTHORITIES)));
  }

  /**
   * @param secret null if there is none
   * @return empty if there is no Secret, or if its files cannot be used
   */
  public static Optional<CertificateFiles> usable(Secret secret) {
    try {
      return secret == null ? Optional.empty() : Optional.of(of(secret));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static Pem file(Secret secret, String name) throws IOException {
    var source = "%s of Secret %s".formatted(name, secret.getMetadata().getName());
    var content = Objects.requireNonNullElse(secret.getData(), Map.<String, String>of()).get(name);
    if (content == null) {
      throw new IOException("there is no " + source);
    }
    var bytes = Base64.getDecoder().decode(content);
    return new Pem(source, new String(bytes, StandardCharsets.ISO_8859_1));
  }

  /**
   * The digest that a node reports if it uses the files of a Secret.
   *
   * @throws IOException if a file is missing
   */
  public static String digest(Secret secret) throws IOException {
    return Pem.digest(List.of(file(secret, CERTIFICATE), file(secret, AUTHORITIES)));
  }

  /**
   * Checks whether nodes can use these files.
   *
   * @param hosts host names for which the certificate must be valid
   * @throws IOException if nodes would refuse the certificate; the message says why
   */
  public void check(List<String> hosts) throws IOException {
    var chain = credential.chain().toArray(X509Certificate[]::new);
    var trust = Trust.of(authorities.certificates());
    try {
      trust.checkServerTrusted(chain, ANY_KEY_EXCHANGE);
      trust.checkClientTrusted(chain, ANY_KEY_EXCHANGE);
      var names = CertificateNames.of(chain[0]);
      for (var host : hosts) {
        if (names.stream().noneMatch(name -> CertificateNames.matches(name, host))) {
          throw new IOException(
              "%s is for %s, and must also be for %s"
                  .formatted(
                      certificate.source(),
                      names.isEmpty() ? "no host" : String.join(", ", names),
                      host));
        }
      }
    } catch (CertificateException e) {
      throw new IOException(certificate.source() + ": " + TlsFailure.reason(e), e);
    }
  }

  /** Whether one of these CAs has signed the certificate, and it is still valid. */
  public boolean isFrom(Authorities others) {
    try {
      trusting(others).check(List.of());
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** The content of the Secret. */
  public Map<String, String> data() {
    return Map.of(
        CERTIFICATE, base64(certificate.text()),
        KEY, base64(key.text()),
        AUTHORITIES, base64(authorities.text()));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** The same certificate, whose owner trusts other CAs. */
  public CertificateFiles trusting(Authorities others) {
    return new CertificateFiles(certificate, key, credential, others);
  }

  /**
   * The TLS of a client that has this certificate.
   *
   * @throws IOException if this Java cannot use it
   */
  public ClientTls tls() throws IOException {
    return ClientTls.of(authorities.certificates(), credential);
  }
}
