package dev.kelvin.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.TestCa;
import dev.kelvin.tls.Credential;
import dev.kelvin.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateKey;
import java.time.Duration;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CredentialTest {
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path dir;
  private TestCa ca;

  @BeforeEach
  void found() throws Exception {
    ca = new TestCa(dir, "ca");
  }

  private static void refused(Path certificate, Path key, String reason) {
    var e = assertThrows(IOException.class, () -> Credential.read(certificate, key));
    assertTrue(e.getMessage().contains(reason), e.getMessage());
  }

  /** "openssl ecparam -genkey" writes the parameters twice: before the key, and in it. */
  @Test
  void aKeyInSec1IsRead() throws Exception {
    var keys = TestCa.newKeys();
    var secret = ((ECPrivateKey) keys.getPrivate()).getS();
    var shown = SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded());
    var parameters = shown.getAlgorithm().getParameters();
    var sec1 =
        new org.bouncycastle.asn1.sec.ECPrivateKey(
            256, secret, shown.getPublicKeyData(), parameters);
    var key = ca.write("sec1.key", "EC PRIVATE KEY", sec1.getEncoded());
    var before = Pem.write("EC PARAMETERS", parameters.toASN1Primitive().getEncoded());
    Files.writeString(key, before + Files.readString(key));
    var read = Credential.read(ca.certify("sec1", keys.getPublic(), DAY, false), key);
    assertEquals(secret, ((ECPrivateKey) read.key()).getS());
  }

  @Test
  void anRsaKeyInPkcs1OrPkcs8IsRead() throws Exception {
    var generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    var keys = generator.generateKeyPair();
    var certificate = ca.certify("rsa", keys.getPublic(), DAY, false);
    var pkcs8 = keys.getPrivate().getEncoded();
    var pkcs1 = PrivateKeyInfo.getInstance(pkcs8).parsePrivateKey().toASN1Primitive().getEncoded();
    var files =
        List.of(
            ca.write("pkcs1.key", "RSA PRIVATE KEY", pkcs1),
            ca.write("pkcs8.key", "PRIVATE KEY", pkcs8));
    for (var file : files) {
      var read = Credential.read(certificate, file);
      assertEquals(
          ((RSAPrivateKey) keys.getPrivate()).getPrivateExponent(),
          ((RSAPrivateKey) read.key()).getPrivateExponent());
    }
  }

  @Test
  void theChainStaysInOrder() throws Exception {
    var issued = ca.issue("node");
    var chain = Files.readString(issued.certificate()) + Files.readString(ca.file());
    Files.writeString(issued.certificate(), chain);
    var read = Credential.read(issued.certificate(), issued.key());
    assertEquals(2, read.chain().size());
    assertEquals("CN=node", read.chain().getFirst().getSubjectX500Principal().getName());
  }

  @Test
  void theMessageSaysWhatIsWrongWithAFile() throws Exception {
    var one = ca.issue("one");
    var other = ca.issue("other");
    var locked = ca.write("locked.key", "ENCRYPTED PRIVATE KEY", new byte[9]);
    refused(one.certificate(), other.key(), "has the key of another certificate than");
    refused(one.certificate(), one.certificate(), "has no private key");
    refused(one.key(), one.key(), "has no certificate");
    refused(one.certificate(), locked, "the key has a passphrase");
    refused(one.certificate(), dir.resolve("none.key"), "cannot read " + dir.resolve("none.key"));
  }
}
