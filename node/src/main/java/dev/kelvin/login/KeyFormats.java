package dev.kelvin.login;

import java.io.IOException;
import java.security.PrivateKey;
import java.util.List;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;
import org.jspecify.annotations.NullMarked;

/** Converts the keys that etcd takes for tokens to the two formats that Java reads. */
@NullMarked
final class KeyFormats {
  /** The labels of private keys in PEM. */
  static final List<String> PRIVATE = List.of("PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY");

  /** The labels of what has a public key, the best first. */
  static final List<String> PUBLIC = List.of("PUBLIC KEY", "RSA PUBLIC KEY", "CERTIFICATE");

  private KeyFormats() {}

  /**
   * Returns a private key in PKCS#8, and a public one in X.509. Damaged content causes unchecked
   * exceptions, too.
   */
  static byte[] standard(String label, byte[] content) throws IOException {
    return switch (label) {
      case "RSA PRIVATE KEY" -> new PrivateKeyInfo(rsa(), content).getEncoded();
      case "EC PRIVATE KEY" -> new PrivateKeyInfo(curve(content), content).getEncoded();
      case "RSA PUBLIC KEY" -> new SubjectPublicKeyInfo(rsa(), content).getEncoded();
      case "CERTIFICATE" -> Certificate.getInstance(content).getSubjectPublicKeyInfo().getEncoded();
      default -> content;
    };
  }

  private static AlgorithmIdentifier rsa() {
    return new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);
  }

  private static AlgorithmIdentifier curve(byte[] key) {
    return new AlgorithmIdentifier(
        X9ObjectIdentifiers.id_ecPublicKey, ECPrivateKey.getInstance(key).getParametersObject());
  }

  /** Computes the public key on an elliptic curve, in X.509. */
  static byte[] publicKeyOf(PrivateKey key) throws IOException {
    var computed =
        switch (PrivateKeyFactory.createKey(key.getEncoded())) {
          case ECPrivateKeyParameters ec ->
              new ECPublicKeyParameters(
                  new FixedPointCombMultiplier().multiply(ec.getParameters().getG(), ec.getD()),
                  ec.getParameters());
          case Ed25519PrivateKeyParameters edwards -> edwards.generatePublicKey();
          default ->
              throw new IOException("this kind of key needs pub-key, a file with the public key");
        };
    return SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(computed).getEncoded();
  }
}
