package dev.kelvin.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

/**
 * A certificate and its private key. With them, a server or a client shows who it is.
 *
 * @param chain the certificate, followed by those of the CAs between it and the root
 */
public record Credential(List<X509Certificate> chain, PrivateKey key) {
  private static final char[] NO_PASSWORD = {};
  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;

  /** The version of PKCS#8, which is the integer 0. */
  private static final byte[] VERSION = {2, 1, 0};

  public Credential {
    chain = List.copyOf(chain);
  }

  /**
   * Reads PEM files. The key can be in PKCS#8, PKCS#1 (RSA) or SEC 1 (EC).
   *
   * @throws IOException if the files have no certificate with its key; the message names the file
   */
  public static Credential read(Path certificate, Path key) throws IOException {
    return of(Pem.read(certificate), Pem.read(key));
  }

  /** Does the same as {@link #read}, with texts that are read already. */
  public static Credential of(Pem certificate, Pem key) throws IOException {
    var chain = certificate.certificates();
    var publicKey = chain.getFirst().getPublicKey();
    for (var block : key.blocks()) {
      if (block.label().equals("ENCRYPTED PRIVATE KEY") || block.text().contains("ENCRYPTED")) {
        throw new IOException(
            key.source()
                + ": the key has a passphrase; \"openssl pkey -in FILE\" writes it without one");
      }
      if (block.label().endsWith("PRIVATE KEY")) {
        var bytes = key.decoded(block);
        var pkcs8 = block.label().equals("PRIVATE KEY") ? bytes : pkcs8(bytes, publicKey);
        return new Credential(chain, matching(pkcs8, publicKey, certificate, key));
      }
    }
    throw new IOException(
        key.source() + " has no private key; one begins with -----BEGIN PRIVATE KEY");
  }

  private static PrivateKey matching(byte[] pkcs8, PublicKey publicKey, Pem certificate, Pem file)
      throws IOException {
    try {
      var key =
          KeyFactory.getInstance(publicKey.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      if (matches(key, publicKey)) {
        return key;
      }
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "%s has no key for the certificate in %s: %s"
              .formatted(file.source(), certificate.source(), e.getMessage()),
          e);
    }
    throw new IOException(
        file.source() + " has the key of another certificate than " + certificate.source());
  }

  private static boolean matches(PrivateKey key, PublicKey publicKey)
      throws GeneralSecurityException {
    if (key instanceof RSAKey own && publicKey instanceof RSAKey other) {
      return own.getModulus().equals(other.getModulus());
    }
    var algorithm = publicKey instanceof ECKey ? "SHA256withECDSA" : publicKey.getAlgorithm();
    var signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update(VERSION);
    var signed = signature.sign();
    signature.initVerify(publicKey);
    signature.update(VERSION);
    return signature.verify(signed);
  }

  /**
   * Converts a key from PKCS#1 or SEC 1 to PKCS#8, the only format that Java reads. PKCS#8 adds the
   * algorithm, which is the same as in the encoded public key.
   */
  private static byte[] pkcs8(byte[] key, PublicKey publicKey) {
    return element(SEQUENCE, VERSION, algorithm(publicKey), element(OCTET_STRING, key));
  }

  /** Returns the first element of the encoded public key, in DER. */
  private static byte[] algorithm(PublicKey publicKey) {
    var der = ByteBuffer.wrap(publicKey.getEncoded());
    enter(der);
    int start = der.position();
    int length = enter(der);
    return Arrays.copyOfRange(der.array(), start, der.position() + length);
  }

  /** Reads the tag and the length of an element in DER. Returns the length. */
  private static int enter(ByteBuffer der) {
    der.get();
    int length = der.get() & 0xff;
    if (length >= 0x80) {
      int bytes = length & 0x7f;
      length = 0;
      for (int i = 0; i < bytes; i++) {
        length = length << 8 | der.get() & 0xff;
      }
    }
    return length;
  }

  /** Encodes an element of less than 64 KiB in DER. */
  private static byte[] element(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    var der = new ByteArrayOutputStream();
    der.write(tag);
    if (length >= 0x100) {
      der.write(0x82);
      der.write(length >> 8);
    } else if (length >= 0x80) {
      der.write(0x81);
    }
    der.write(length);
    for (var part : parts) {
      der.writeBytes(part);
    }
    return der.toByteArray();
  }

  /** Returns what an {@link javax.net.ssl.SSLContext} needs to show this certificate. */
  public KeyManager[] keyManagers() throws GeneralSecurityException, IOException {
    // This store never leaves memory. PKCS#12, the default, would encrypt the key in 10,000 rounds.
    var store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry("key", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
    var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, NO_PASSWORD);
    return factory.getKeyManagers();
  }

  /** The time from which the certificate is valid. */
  public Instant start() {
    return chain.getFirst().getNotBefore().toInstant();
  }

  /** The time at which the first certificate of the chain expires. */
  public Instant end() {
    return chain.stream()
        .map(certificate -> certificate.getNotAfter().toInstant())
        .min(Instant::compareTo)
        .orElseThrow();
  }
}
