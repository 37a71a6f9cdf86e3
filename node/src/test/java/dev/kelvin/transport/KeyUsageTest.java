package dev.kelvin.transport;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kelvin.checker.process.TestCa;
import dev.kelvin.tls.Pem;
import dev.kelvin.tls.Trust;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.X509ExtendedTrustManager;
import org.bouncycastle.asn1.misc.MiscObjectIdentifiers;
import org.bouncycastle.asn1.misc.NetscapeCertType;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates without the usage digitalSignature pass all other checks as usual. */
class KeyUsageTest {
  @TempDir Path dir;
  private TestCa ca;
  private X509ExtendedTrustManager trust;

  @BeforeEach
  void found() throws Exception {
    ca = new TestCa(dir, "ca");
    ca.extend(Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyEncipherment)));
    ca.extend(
        Extension.create(
            MiscObjectIdentifiers.netscapeCertType,
            false,
            new NetscapeCertType(NetscapeCertType.sslServer)));
    trust = Trust.in(Optional.of(ca.file()));
  }

  private X509Certificate[] chain(int days) throws Exception {
    return Pem.read(ca.issue("node", Duration.ofDays(days)).certificate())
        .certificates()
        .toArray(X509Certificate[]::new);
  }

  @Test
  void clientsAndServersAreAccepted() throws Exception {
    trust.checkClientTrusted(chain(1), "UNKNOWN");
    trust.checkServerTrusted(chain(1), "UNKNOWN");
  }

  @Test
  void anExpiredCertificateIsRefused() throws Exception {
    assertRefused(chain(-1));
  }

  @Test
  void anotherCaWithTheSameNameIsRefused() throws Exception {
    trust = Trust.in(Optional.of(new TestCa(dir, "ca").file()));
    assertRefused(chain(1));
  }

  @Test
  void theExtendedUsageCounts() throws Exception {
    ca.extend(
        Extension.create(
            Extension.extendedKeyUsage,
            false,
            new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth)));
    assertRefused(chain(1));
  }

  private void assertRefused(X509Certificate[] chain) {
    assertThrows(CertificateException.class, () -> trust.checkClientTrusted(chain, "UNKNOWN"));
  }
}
