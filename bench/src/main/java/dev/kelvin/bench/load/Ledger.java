package dev.kelvin.bench.load;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * A file that records acknowledged writes. Each line contains {@code key value revision}, and is
 * flushed immediately. So the file is complete even if the writer is killed. Every write has its
 * own key, so that it can be found later.
 */
public final class Ledger implements AutoCloseable {
  /**
   * The common prefix of the keys of all ledgers. The file of a ledger contains its complete keys.
   */
  public static final String ROOT = "ledger/";

  private final Writer out;

  /** Creates the file, replacing one that exists. */
  public Ledger(Path file) throws IOException {
    this.out = Files.newBufferedWriter(file);
  }

  /** Records an acknowledged write. This method is thread-safe. */
  public synchronized void acknowledged(String key, String value, long revision) {
    try {
      out.write(key + " " + value + " " + revision + "\n");
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    out.close();
  }

  /** An acknowledged write of a ledger. */
  public record Entry(String value, long revision) {}

  /**
   * Reads a ledger. It ignores an incomplete last line, which remains if the writer was killed
   * during a write.
   *
   * @return entries by key
   */
  public static Map<String, Entry> read(Path file) throws IOException {
    String text = Files.readString(file);
    var entries = new HashMap<String, Entry>();
    text.substring(0, text.lastIndexOf('\n') + 1)
        .lines()
        .forEach(
            line -> {
              String[] parts = line.split(" ");
              if (parts.length != 3) {
                throw new IllegalArgumentException("not a line of a ledger: " + line);
              }
              entries.put(parts[0], new Entry(parts[1], Long.parseLong(parts[2])));
            });
    return entries;
  }

  /**
   * The difference between a ledger and the data of a server.
   *
   * @param acknowledged the number of writes in the ledger
   * @param missing how many of these keys the server does not have
   * @param different how many of these keys have another value on the server, or an older revision
   * @param unrecorded the number of other keys on the server; the answers to their writes were
   *     lost, which is no error
   * @param example a key that is missing or different; empty if there is none
   */
  public record Verdict(
      int acknowledged, int missing, int different, int unrecorded, String example) {
    public boolean holds() {
      return missing == 0 && different == 0;
    }
  }

  /**
   * Compares a ledger with {@code held}, the entries that a server has under the prefix of the
   * ledger.
   */
  public static Verdict verify(Map<String, Entry> acknowledged, Map<String, Entry> held) {
    int missing = 0;
    int different = 0;
    String example = "";
    for (var written : acknowledged.entrySet()) {
      Entry found = held.get(written.getKey());
      if (found == null) {
        missing++;
        example = written.getKey();
      } else if (!found.value.equals(written.getValue().value)
          || found.revision < written.getValue().revision) {
        // A retry can apply a write again at a later revision, but never at an earlier one.
        different++;
        example = written.getKey();
      }
    }
    int common = acknowledged.size() - missing;
    return new Verdict(acknowledged.size(), missing, different, held.size() - common, example);
  }

  /** Reads all keys that a server has under {@code prefix}, with linearizable reads. */
  public static Map<String, Entry> held(Reader reader, String prefix) {
    var held = new HashMap<String, Entry>();
    var from = ByteString.copyFromUtf8(prefix);
    var to = ByteString.copyFromUtf8(prefix.substring(0, prefix.length() - 1) + "0");
    reader.range(
        from,
        to,
        false,
        kv ->
            held.put(
                kv.getKey().toStringUtf8(),
                new Entry(kv.getValue().toStringUtf8(), kv.getModRevision())));
    return held;
  }
}
