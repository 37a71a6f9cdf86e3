package dev.kelvin.tls;

import dev.kelvin.error.FileErrors;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Certificates or a key in PEM (RFC 7468). Text around them is ignored.
 *
 * @param source where the text is from, for messages; usually the name of a file
 */
public record Pem(String source, String text) {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

  private static final int LINE = 64;

  /**
   * @param label for example {@code CERTIFICATE}
   * @param text the content in Base64; in old files, headers can come before it
   */
  record Block(String label, String text) {}

  /**
   * Reads a file.
   *
   * @throws IOException if the file cannot be read; the message names it
   */
  public static Pem read(Path file) throws IOException {
    try {
      return new Pem(file.toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      throw new IOException("cannot read " + file + ": " + FileErrors.reason(file, e), e);
    }
  }

  /** Returns the text of one block. */
  public static String write(String label, byte[] content) {
    var text = Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(label, text, label);
  }

  /** Returns a digest that tells whether two programs have the same texts. */
  public static String digest(List<Pem> texts) {
    try {
      var sum = MessageDigest.getInstance("SHA-256");
      texts.forEach(pem -> sum.update(pem.text.getBytes(StandardCharsets.ISO_8859_1)));
      return HexFormat.of().formatHex(sum.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  List<Block> blocks() {
    return BLOCK
        .matcher(text)
        .results()
        .map(block -> new Block(block.group(1), block.group(2)))
        .toList();
  }

  /**
   * @throws IOException if the content is damaged; the message names the source
   */
  byte[] decoded(Block block) throws IOException {
    try {
      return Base64.getMimeDecoder().decode(block.text());
    } catch (IllegalArgumentException e) {
      throw new IOException(source + ": the " + block.label() + " is damaged", e);
    }
  }

  /**
   * Returns all certificates.
   *
   * @throws IOException if there is none, or one is damaged; the message names the source
   */
  public List<X509Certificate> certificates() throws IOException {
    var found = new ArrayList<X509Certificate>();
    for (var block : blocks()) {
      if (block.label().equals("CERTIFICATE")) {
        try {
          var bytes = new ByteArrayInputStream(decoded(block));
          var certificate = CertificateFactory.getInstance("X.509").generateCertificate(bytes);
          found.add((X509Certificate) certificate);
        } catch (CertificateException e) {
          throw new IOException(source + ": a certificate is damaged: " + e.getMessage(), e);
        }
      }
    }
    if (found.isEmpty()) {
      throw new IOException(source + " has no certificate; one begins with -----BEGIN CERTIFICATE");
    }
    return found;
  }
}
