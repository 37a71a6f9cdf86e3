package dev.kelvin.transport;

import dev.kelvin.error.FileErrors;
import dev.kelvin.tls.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/**
 * Makes the certificate of a node that has none. No CA signs it, so a client can only check it if
 * it has a copy.
 *
 * @param files where it is kept
 * @param hosts host names and IP addresses at which clients reach the node
 * @param validity the time for which a certificate is valid
 */
public record SelfSigned(CredentialFiles files, List<String> hosts, Duration validity) {
  /** How far the clocks of clients may differ. */
  private static final Duration SKEW = Duration.ofHours(1);

  private static final int SERIAL_BITS = 127;

  public SelfSigned {
    hosts = List.copyOf(hosts);
  }

  /**
   * Whether a certificate that ends at this time has to be replaced. It is used to its end, because
   * clients with a copy do not accept the next one.
   */
  static boolean isDue(Instant end, Instant now) {
    return now.plus(SKEW).isAfter(end);
  }

  /**
   * Writes the files, unless there is a certificate that is not due.
   *
   * @return whether there is a new certificate
   * @throws IOException if a file cannot be used; the message names it
   */
  boolean provide(Instant now) throws IOException {
    if (Files.exists(files.certificate())
        && Files.exists(files.key())
        && !isDue(files.read().end(), now)) {
      return false;
    }
    try {
      var generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      var keys = generator.generateKeyPair();
      var certificate = certificate(keys, now);
      // First, so that it never stays beside another key.
      Files.deleteIfExists(files.certificate());
      write(files.key(), "PRIVATE KEY", keys.getPrivate().getEncoded());
      write(files.certificate(), "CERTIFICATE", certificate);
      return true;
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException("cannot make a certificate", e);
    }
  }

  private byte[] certificate(KeyPair keys, Instant now)
      throws IOException, OperatorCreationException {
    // Some clients confuse certificates with the same name.
    var name = new X500Principal("CN=kelvin, OU=" + now.truncatedTo(ChronoUnit.MILLIS));
    var certificate =
        new JcaX509v3CertificateBuilder(
            name,
            new BigInteger(SERIAL_BITS, new SecureRandom()),
            Date.from(now.minus(SKEW)),
            Date.from(now.plus(validity)),
            name,
            keys.getPublic());
    // Clients trust only copies of certificates of CAs.
    certificate.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
    var names = hosts.stream().map(SelfSigned::generalName).toArray(GeneralName[]::new);
    certificate.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
    var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
    return certificate.build(signer).getEncoded();
  }

  private static GeneralName generalName(String host) {
    return new GeneralName(
        IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }

  /** Replaces a file as a whole. Only this user can read it. */
  private static void write(Path file, String label, byte[] content) throws IOException {
    try {
      var directory = Files.createDirectories(file.getParent());
      var next = Files.createTempFile(directory, "next", "");
      Files.writeString(
          next, Pem.write(label, content), StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new IOException("cannot write " + file + ": " + FileErrors.reason(file, e), e);
    }
  }
}
