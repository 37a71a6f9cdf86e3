package dev.kelvin.backup.repository;

import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import com.github.luben.zstd.ZstdInputStream;
import com.github.luben.zstd.ZstdOutputStream;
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
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Compresses with zstd, and then encrypts with age if there are recipients. */
@NullMarked
public final class Codec {
  private static final int BUFFER_BYTES = 64 << 10;

  private final List<RecipientStanzaWriter> recipients = new ArrayList<>();
  private final List<RecipientStanzaReader> identities = new ArrayList<>();

  /**
   * @throws UsageException if a key is invalid. The message does not show it: it could be secret.
   */
  public Codec(List<String> publicKeys, Optional<Path> identityFile) throws IOException {
    try {
      for (var key : publicKeys) {
        recipients.add(X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(key));
      }
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new UsageException(
          "--recipient: must be a public key from age-keygen, which begins with age1");
    }
    if (identityFile.isPresent()) {
      readIdentities(identityFile.get());
    }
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

  public boolean encrypts() {
    return !recipients.isEmpty();
  }

  public boolean hasIdentity() {
    return !identities.isEmpty();
  }

  OutputStream encode(OutputStream file) throws IOException {
    try {
      var out =
          encrypts()
              ? Channels.newOutputStream(
                  new StandardEncryptingChannelFactory()
                      .newEncryptingChannel(Channels.newChannel(file), recipients))
              : file;
      return new BufferedOutputStream(new ZstdOutputStream(out).setChecksum(true), BUFFER_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot encrypt: " + e.getMessage(), e);
    }
  }

  void requireIdentity(BackupObject object) {
    if (object.encrypted() && !hasIdentity()) {
      throw new BackupException(
          Reason.WRONG_IDENTITY,
          "the backup is encrypted; give the secret key with --identity FILE");
    }
  }

  InputStream decode(BackupObject object, InputStream file) throws IOException {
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
