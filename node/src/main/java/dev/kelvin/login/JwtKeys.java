package dev.kelvin.login;

import dev.kelvin.error.FileErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import javax.crypto.spec.SecretKeySpec;

/**
 * The keys for tokens.
 *
 * @param signing null if there is none
 */
record JwtKeys(Key signing, Key checking) {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");

  /**
   * @throws IOException if the files have no keys for the algorithm; the message says what to do
   */
  static JwtKeys read(JwtSettings settings) throws IOException {
    if (settings.method().startsWith("HS")) {
      return secret(settings);
    }
    try {
      var factory = KeyFactory.getInstance(family(settings.method()));
      var signing = settings.privateKey() == null ? null : privateKey(factory, settings);
      return new JwtKeys(signing, publicKey(factory, settings, signing));
    } catch (GeneralSecurityException e) {
      throw new IOException("no keys for %s: %s".formatted(settings.method(), e.getMessage()), e);
    }
  }

  private static String family(String method) {
    return switch (method.substring(0, 2)) {
      case "RS", "PS" -> "RSA";
      case "ES" -> "EC";
      default -> method;
    };
  }

  /** As in etcd, the bytes of the file are the secret. */
  private static JwtKeys secret(JwtSettings settings) throws IOException {
    if (settings.privateKey() == null) {
      throw new IOException(settings.method() + " needs priv-key, a file with the secret");
    }
    var secret = read(settings.privateKey());
    if (secret.length == 0) {
      throw new IOException(settings.privateKey() + " is empty");
    }
    var key = new SecretKeySpec(secret, "HmacSHA" + settings.method().substring(2));
    return new JwtKeys(key, key);
  }

  private static PrivateKey privateKey(KeyFactory factory, JwtSettings settings)
      throws IOException, GeneralSecurityException {
    var content =
        block(
            settings.privateKey(),
            KeyFormats.PRIVATE,
            "\"openssl pkey -in FILE\" writes a key as one");
    return factory.generatePrivate(new PKCS8EncodedKeySpec(content));
  }

  private static PublicKey publicKey(KeyFactory factory, JwtSettings settings, PrivateKey signing)
      throws IOException, GeneralSecurityException {
    if (settings.publicKey() != null) {
      var content =
          block(
              settings.publicKey(),
              KeyFormats.PUBLIC,
              "\"openssl pkey -in FILE -pubout\" writes it from the private key");
      return factory.generatePublic(new X509EncodedKeySpec(content));
    }
    if (signing instanceof RSAPrivateCrtKey key) {
      return factory.generatePublic(
          new RSAPublicKeySpec(key.getModulus(), key.getPublicExponent()));
    }
    if (signing != null) {
      return factory.generatePublic(new X509EncodedKeySpec(KeyFormats.publicKeyOf(signing)));
    }
    throw new IOException(settings.method() + " needs pub-key, a file with the public key");
  }

  private static byte[] block(Path file, List<String> labels, String advice) throws IOException {
    var text = new String(read(file), StandardCharsets.ISO_8859_1);
    for (var label : labels) {
      var block = BLOCK.matcher(text).results().filter(b -> b.group(1).equals(label)).findFirst();
      if (block.isPresent()) {
        try {
          return KeyFormats.standard(label, Base64.getMimeDecoder().decode(block.get().group(2)));
        } catch (RuntimeException e) {
          throw new IOException(file + ": the " + label + " is damaged", e);
        }
      }
    }
    throw new IOException(
        "%s has no block \"BEGIN %s\"; %s".formatted(file, labels.getFirst(), advice));
  }

  private static byte[] read(Path file) throws IOException {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new IOException("cannot read " + file + ": " + FileErrors.reason(file, e), e);
    }
  }
}
