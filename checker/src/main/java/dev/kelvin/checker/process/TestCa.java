package dev.kelvin.checker.process;

import dev.kelvin.tls.ClientTls;
import dev.kelvin.tls.Credential;
import dev.kelvin.tls.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate authority for tests and measurements. It writes PEM files. */
public final class TestCa {
  private static final Duration MONTH = Duration.ofDays(30);

  /** The files of a certificate and its key. */
  public record Issued(Path certificate, Path key) {}

  private final Path directory;
  private final X500Principal name;
  private final ContentSigner signer;
  private final Path file;
  private final List<Extension> extensions = new ArrayList<>();
  private int serialNumber;
  private Instant start = Instant.now().minus(MONTH);

  public TestCa(Path directory, String name)
      throws GeneralSecurityException, IOException, OperatorCreationException {
    this.directory = directory;
    this.name = new X500Principal("CN=" + name);
    var keys = newKeys();
    signer = new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
    file = certify(name, keys.getPublic(), MONTH, true);
  }

  public static KeyPair newKeys() throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  /** The file with the certificate of this CA. */
  public Path file() {
    return file;
  }

  /** Sets the time from which the next certificates are valid. */
  public void startAt(Instant time) {
    start = time;
  }

  /** Adds an extension to the next certificates. */
  public void extend(Extension extension) {
    extensions.add(extension);
  }

  /** Issues a certificate for a host of this name, and for 127.0.0.1. */
  public Issued issue(String host) throws GeneralSecurityException, IOException {
    return issue(host, MONTH);
  }

  /**
   * Issues a certificate for a host of this name, and for 127.0.0.1. Replaces the files of an
   * earlier one.
   *
   * @param validity the time until it expires; can be negative
   */
  public Issued issue(String host, Duration validity) throws GeneralSecurityException, IOException {
    var keys = newKeys();
    return new Issued(
        certify(host, keys.getPublic(), validity, false),
        write(host + ".key", "PRIVATE KEY", keys.getPrivate().getEncoded()));
  }

  /** Issues a certificate for these IP addresses and no host; without any, for no address. */
  public Issued issueFor(String name, String... addresses)
      throws GeneralSecurityException, IOException {
    var keys = newKeys();
    var names =
        Stream.of(addresses)
            .map(address -> new GeneralName(GeneralName.iPAddress, address))
            .toArray(GeneralName[]::new);
    return new Issued(
        certify(name, keys.getPublic(), MONTH, false, names),
        write(name + ".key", "PRIVATE KEY", keys.getPrivate().getEncoded()));
  }

  /** Issues a certificate for a key, like {@link #issue(String, Duration)}. */
  public Path certify(String host, PublicKey key, Duration validity, boolean authority)
      throws IOException {
    return certify(
        host,
        key,
        validity,
        authority,
        new GeneralName(GeneralName.dNSName, host),
        new GeneralName(GeneralName.iPAddress, "127.0.0.1"));
  }

  private Path certify(
      String host, PublicKey key, Duration validity, boolean authority, GeneralName... names)
      throws IOException {
    serialNumber++;
    var certificate =
        new JcaX509v3CertificateBuilder(
            name,
            BigInteger.valueOf(serialNumber),
            Date.from(start),
            Date.from(Instant.now().plus(validity)),
            new X500Principal("CN=" + host),
            key);
    certificate.addExtension(Extension.basicConstraints, true, new BasicConstraints(authority));
    for (var extension : extensions) {
      certificate.addExtension(extension);
    }
    if (names.length > 0) {
      certificate.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
    }
    return write(host + ".crt", "CERTIFICATE", certificate.build(signer).getEncoded());
  }

  /**
   * The options of a server that has this certificate on all its ports, and takes only clients and
   * members with a certificate of this CA. Kelvin and etcd have the same ones.
   */
  public List<String> serverOptions(Issued issued) {
    return Stream.of("--", "--peer-")
        .flatMap(
            prefix ->
                Stream.of(
                    prefix + "cert-file=" + issued.certificate(),
                    prefix + "key-file=" + issued.key(),
                    prefix + "trusted-ca-file=" + file))
        .toList();
  }

  /** The options of {@code kelvin}, and of etcd's tools, for a client that has this certificate. */
  public List<String> clientOptions(Issued issued) {
    return List.of("--cacert=" + file, "--cert=" + issued.certificate(), "--key=" + issued.key());
  }

  /** The TLS of a client that trusts this CA, and has no certificate. */
  public ClientTls client() throws IOException {
    return ClientTls.of(Optional.of(file), Optional.empty());
  }

  /** The TLS of a client that trusts this CA, and has a certificate. */
  public ClientTls client(Issued shown) throws IOException {
    var credential = Credential.read(shown.certificate(), shown.key());
    return ClientTls.of(Optional.of(file), Optional.of(credential));
  }

  /** Revokes a certificate. Returns the file with the revocation list, which has no other one. */
  public Path revoke(Issued issued) throws IOException {
    var certificate = Pem.read(issued.certificate()).certificates().getFirst();
    var now = new Date();
    var list = new JcaX509v2CRLBuilder(name, now);
    list.addCRLEntry(certificate.getSerialNumber(), now, CRLReason.keyCompromise);
    return write("revoked.crl", "X509 CRL", list.build(signer).getEncoded());
  }

  /** Writes a file that has one block. Readers see the old file or the new one. */
  public Path write(String fileName, String label, byte[] content) throws IOException {
    var next = Files.writeString(directory.resolve(fileName + ".next"), Pem.write(label, content));
    return Files.move(next, directory.resolve(fileName), StandardCopyOption.ATOMIC_MOVE);
  }
}
