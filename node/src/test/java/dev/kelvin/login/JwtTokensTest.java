package dev.kelvin.login;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.Principal;
import dev.kelvin.checker.process.TestCa;
import dev.kelvin.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JwtTokensTest {
  private static final Caller.LoggedIn ANN =
      new Caller.LoggedIn("ann", ByteString.copyFromUtf8("hash"), 1);

  @TempDir Path dir;

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final AtomicLong clock = new AtomicLong(System.currentTimeMillis());

  @AfterEach
  void stop() {
    timer.shutdownNow();
  }

  private Path file(String name, String text) throws IOException {
    return Files.writeString(dir.resolve(name), text);
  }

  private Path privateKey(KeyPair keys) throws IOException {
    return file("private.pem", Pem.write("PRIVATE KEY", keys.getPrivate().getEncoded()));
  }

  private Path publicKey(KeyPair keys) throws IOException {
    return file("public.pem", Pem.write("PUBLIC KEY", keys.getPublic().getEncoded()));
  }

  private Path pem(String label, byte[] content) throws IOException {
    return file(label, Pem.write(label, content));
  }

  private Path pkcs1(KeyPair keys) throws IOException {
    return pem(
        "RSA PRIVATE KEY",
        PrivateKeyInfo.getInstance(keys.getPrivate().getEncoded()).getPrivateKey().getOctets());
  }

  private Path sec1(KeyPair keys) throws IOException {
    var info = PrivateKeyInfo.getInstance(keys.getPrivate().getEncoded());
    var secret = ECPrivateKey.getInstance(info.parsePrivateKey()).getKey();
    return pem(
        "EC PRIVATE KEY",
        new ECPrivateKey(256, secret, info.getPrivateKeyAlgorithm().getParameters()).getEncoded());
  }

  private static KeyPair keys(String algorithm, int size) throws Exception {
    var generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(size);
    return generator.generateKeyPair();
  }

  private JwtTokens tokens(String method, Path publicKey, Path privateKey) throws IOException {
    var settings = new JwtSettings(method, publicKey, privateKey, Duration.ofMinutes(5));
    return new JwtTokens(settings, clock::get, timer);
  }

  private static Principal identify(JwtTokens tokens, String token) {
    return tokens.identify(token, AuthState.NONE);
  }

  @Test
  void everyKindOfKeySignsAndChecks() throws Exception {
    var rsa = keys("RSA", 2048);
    var ec = keys("EC", 256);
    var ed = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    var secret = file("secret", "a secret of any length");
    for (var tokens :
        new JwtTokens[] {
          tokens("RS256", null, privateKey(rsa)),
          tokens("PS512", publicKey(rsa), privateKey(rsa)),
          tokens("ES256", publicKey(ec), privateKey(ec)),
          tokens("EdDSA", publicKey(ed), privateKey(ed)),
          tokens("ES256", null, privateKey(ec)),
          tokens("EdDSA", null, privateKey(ed)),
          tokens("ES256", null, sec1(ec)),
          tokens(
              "RS256",
              pem(
                  "RSA PUBLIC KEY",
                  SubjectPublicKeyInfo.getInstance(rsa.getPublic().getEncoded())
                      .getPublicKeyData()
                      .getBytes()),
              pkcs1(rsa)),
          tokens(
              "ES256",
              new TestCa(dir, "ca").certify("jwt", ec.getPublic(), Duration.ofDays(1), false),
              privateKey(ec)),
          tokens("HS384", null, secret)
        }) {
      var token = tokens.issue(ANN, 7);
      assertEquals(new Principal("ann", 7), identify(tokens, token));
      var other = tokens.issue(ANN, 8);
      var forged =
          other.substring(0, other.lastIndexOf('.')) + token.substring(token.lastIndexOf('.'));
      assertEquals(Principal.UNIDENTIFIED, identify(tokens, forged));
      assertEquals(Principal.UNIDENTIFIED, identify(tokens, "no token"));
    }
  }

  @Test
  void aTokenEndsAndOnlyTheKeyOfTheClusterSigns() throws Exception {
    var tokens = tokens("HS256", null, file("secret", "one"));
    var other = tokens("HS256", null, file("other", "two"));
    var token = tokens.issue(ANN, 7);
    assertEquals(Principal.UNIDENTIFIED, identify(other, token));

    var unsigned =
        Base64.getUrlEncoder().withoutPadding().encodeToString("{\"alg\":\"none\"}".getBytes())
            + token.substring(token.indexOf('.'), token.lastIndexOf('.') + 1);
    assertEquals(Principal.UNIDENTIFIED, identify(tokens, unsigned));

    assertEquals(new Principal("ann", 7), identify(tokens, token));
    clock.addAndGet(Duration.ofMinutes(6).toMillis());
    assertEquals(Principal.UNIDENTIFIED, identify(tokens, token));
  }

  @Test
  void thePublicKeyAloneOnlyChecks() throws Exception {
    var keys = keys("RSA", 2048);
    var signing = tokens("RS256", null, privateKey(keys));
    var checking = tokens("RS256", publicKey(keys), null);
    assertNull(checking.issue(ANN, 7));
    assertEquals(new Principal("ann", 7), identify(checking, signing.issue(ANN, 7)));
  }

  @Test
  void saysWhatIsWrongWithTheFiles() throws Exception {
    var rsa = keys("RSA", 2048);
    var other = publicKey(keys("RSA", 2048));
    assertRefused("do not belong together", "RS256", other, privateKey(rsa));
    assertRefused("is damaged", "ES256", null, pem("EC PRIVATE KEY", new byte[] {48, 9}));
    assertRefused("needs priv-key", "HS256", null, null);
    assertRefused("BEGIN PUBLIC KEY", "RS256", file("text", "no key"), null);
    assertRefused("cannot read", "RS256", dir.resolve("none"), null);
  }

  private void assertRefused(String reason, String method, Path publicKey, Path privateKey) {
    var error = assertThrows(IOException.class, () -> tokens(method, publicKey, privateKey));
    assertTrue(error.getMessage().contains(reason), error.getMessage());
  }
}
