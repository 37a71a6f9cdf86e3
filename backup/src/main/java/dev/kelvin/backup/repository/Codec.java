package dev.kelvin.backup.repository;

import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import com.github.luben.zstd.ZstdInputStream;
import com.github.luben.zstd.ZstdOutputStream;
import com.google.common.hash.Hashing;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.commandline.UsageException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Compresses with zstd, and then encrypts with age if there are recipients. */
@NullMarked
public final class Codec {
  private static final int BUFFER_BYTES = 64 << 10;

  private static final int FINGERPRINT_DIGITS = 16;

  private final List<RecipientStanzaReader> identities = new ArrayList<>();

  /** Null until {@link #encryptFor} is called. Nothing can be written until then. */
  private volatile @Nullable List<String> recipients;

  /** Throws a {@link UsageException} if a key is invalid. The message does not show the key. */
  public Codec(Optional<Path> identityFile) throws IOException {
    if (identityFile.isPresent()) {
      readIdentities(identityFile.get());
    }
  }

  public static boolean isPublicKey(String key) {
    try {
      X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(key);
      return true;
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      return false;
    }
  }

  /** No keys stand for no encryption. */
  void encryptFor(List<String> publicKeys) {
    recipients = List.copyOf(publicKeys);
  }

  /** Those for whom this process writes. */
  public List<String> recipients() {
    return Objects.requireNonNull(recipients, "the recipients are not known yet");
  }

  /** Names a set of recipients in the name of an object. */
  public static String fingerprint(List<String> publicKeys) {
    if (publicKeys.isEmpty()) {
      return "none";
    }
    var keys = publicKeys.stream().map(key -> key.toLowerCase(Locale.ROOT)).distinct().sorted();
    return Hashing.sha256()
        .hashString(keys.collect(Collectors.joining(",")), StandardCharsets.UTF_8)
        .toString()
        .substring(0, FINGERPRINT_DIGITS);
  }

  private void readIdentities(Path file) throws IOException {
    var invalid =
        "--identity: " + file + " must be a file from age-keygen, with lines AGE-SECRET-KEY-1...";
    try {
      for (var line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
        if (!line.isBlank() && !line.startsWith("#")) {
          identities.add(X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(line.strip()));
        }
      }
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new UsageException(invalid);
    }
    if (identities.isEmpty()) {
      throw new UsageException(invalid);
    }
  }

  public boolean hasIdentity() {
    return !identities.isEmpty();
  }

  static OutputStream encode(OutputStream file, List<String> publicKeys) throws IOException {
    try {
      var writers = new ArrayList<RecipientStanzaWriter>();
      for (var key : publicKeys) {
        writers.add(X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(key));
      }
      var out =
          !writers.isEmpty()
              ? Channels.newOutputStream(
                  new StandardEncryptingChannelFactory()
                      .newEncryptingChannel(Channels.newChannel(file), writers))
              : file;
      return new BufferedOutputStream(new ZstdOutputStream(out).setChecksum(true), BUFFER_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot encrypt: " + e.getMessage(), e);
    }
  }

  void requireIdentity(StoredObject object) {
    if (object.encrypted() && !hasIdentity()) {
      throw new BackupException(
          Reason.WRONG_IDENTITY,
          "the backup is encrypted; give the secret key with --identity FILE");
    }
  }

  InputStream decode(StoredObject object, InputStream file) throws IOException {
    requireIdentity(object);
    try {
      var in =
          object.encrypted()
              ? Channels.newInputStream(
                  new StandardDecryptingChannelFactory()
                      .newDecryptingChannel(Channels.newChannel(file), identities))
              : file;
      return new BufferedInputStream(new ZstdInputStream(in), BUFFER_BYTES);
    } catch (GeneralSecurityException e) {
      throw new BackupException(
          Reason.WRONG_IDENTITY, "no key of --identity opens " + object.name());
    }
  }
}
