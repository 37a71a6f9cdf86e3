package dev.kelvin.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.TestCa;
import dev.kelvin.checker.process.TestCa.Issued;
import dev.kelvin.tls.Pem;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsFilesTest {
  @TempDir Path dir;
  private TestCa ca;

  @BeforeEach
  void found() throws Exception {
    ca = new TestCa(dir, "ca");
  }

  private static BigInteger serialNumber(TlsFiles files) {
    return files.contexts().credential().chain().getFirst().getSerialNumber();
  }

  /** Looks as often as a change needs. */
  private static void look(TlsFiles files) {
    files.look();
    files.look();
  }

  private static TlsFiles open(Issued issued) {
    return new TlsFiles(TestSettings.of(issued));
  }

  @Test
  void aNewCertificateIsReadWhenItsFilesHaveStoppedChanging() throws Exception {
    try (var files = open(ca.issue("node"))) {
      var first = serialNumber(files);
      ca.issue("node");
      files.look();
      assertEquals(first, serialNumber(files));
      files.look();
      assertNotEquals(first, serialNumber(files));
    }
  }

  /** Kubernetes replaces the target of the link {@code ..data} when a Secret changes. */
  @Test
  void aNewTargetOfALinkIsRead() throws Exception {
    var names = new Issued(dir.resolve("..data/node.crt"), dir.resolve("..data/node.key"));
    var next = dir.resolve("next");
    for (var version : new String[] {"v1", "v2"}) {
      var issued = ca.issue("node");
      var target = Files.createDirectory(dir.resolve(version));
      Files.move(issued.certificate(), target.resolve("node.crt"));
      Files.move(issued.key(), target.resolve("node.key"));
    }
    Files.createSymbolicLink(dir.resolve("..data"), Path.of("v1"));
    try (var files = open(names)) {
      var first = serialNumber(files);
      Files.createSymbolicLink(next, Path.of("v2"));
      Files.move(next, dir.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
      look(files);
      assertNotEquals(first, serialNumber(files));
    }
  }

  /** As after chmod, the file has the same time and size as before. */
  @Test
  void filesThatCannotBeUsedAreTriedAgain() throws Exception {
    var issued = ca.issue("node");
    try (var files = open(issued)) {
      var first = serialNumber(files);
      ca.issue("node");
      var key = Files.readString(issued.key());
      var time = Files.getLastModifiedTime(issued.key());
      for (var content : List.of("?".repeat(key.length()), key)) {
        assertEquals(first, serialNumber(files));
        Files.writeString(issued.key(), content);
        Files.setLastModifiedTime(issued.key(), time);
        look(files);
      }
      assertNotEquals(first, serialNumber(files));
    }
  }

  /** Many lists that were written for etcd have this suite. */
  @Test
  void aCipherSuiteThatJavaDoesNotAllowIsNamed() throws Exception {
    var suite = "TLS_RSA_WITH_AES_128_GCM_SHA256";
    var usual = TestSettings.of(ca.issue("node"));
    var settings =
        new TlsSettings(
            usual.own(),
            usual.outgoing(),
            usual.selfSigned(),
            usual.clients(),
            usual.protocols(),
            List.of(suite),
            false,
            List.of());
    var e = assertThrows(UncheckedIOException.class, () -> new TlsFiles(settings));
    assertTrue(e.getMessage().contains(suite + "; leave it out"), e.getMessage());
  }

  /** The operator compares it with that of its Secret. */
  @Test
  void theDigestIsThatOfTheCertificateAndTheTrustedCas() throws Exception {
    var issued = ca.issue("node");
    var revocations = ca.revoke(ca.issue("other"));
    var settings = TestSettings.checking(issued, ca.file(), revocations, List.of());
    try (var files = new TlsFiles(settings)) {
      var texts = List.of(Pem.read(issued.certificate()), Pem.read(ca.file()));
      assertEquals(Pem.digest(texts), files.contexts().digest());
    }
  }

  @Test
  void filesThatCannotBeUsedReplaceNothing() throws Exception {
    var issued = ca.issue("node");
    try (var files = open(issued)) {
      var first = serialNumber(files);
      ca.issue("node", Duration.ofDays(-1));
      look(files);
      assertEquals(first, serialNumber(files), "expired");
      Files.copy(ca.issue("other").key(), issued.key(), StandardCopyOption.REPLACE_EXISTING);
      look(files);
      assertEquals(first, serialNumber(files), "the key of another certificate");
      Files.delete(issued.certificate());
      look(files);
      assertEquals(first, serialNumber(files), "no certificate");
      ca.startAt(Instant.now().plusSeconds(600));
      ca.issue("node");
      look(files);
      assertEquals(first, serialNumber(files), "not valid yet");
      ca.startAt(Instant.now());
      ca.issue("node");
      look(files);
      assertNotEquals(first, serialNumber(files));
    }
  }
}
