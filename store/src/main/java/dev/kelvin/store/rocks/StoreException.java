package dev.kelvin.store.rocks;

import dev.kelvin.store.model.UnknownFormatException;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Thrown when the database fails, for example because of a damaged file or an I/O error. The node
 * cannot continue with such a store. A write that finds the disk full throws {@link
 * dev.kelvin.store.model.NoSpaceException} instead.
 */
public final class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * RocksDB's messages for files of a later version. If the version number of a table file is
   * damaged, it is hardly ever below 100.
   */
  private static final Pattern LATER =
      Pattern.compile(
          "Column families not opened: .*|Corrupt or unsupported format_version [0-9]{1,2} .*");

  /** A sector that the disk cannot read. */
  private static final Pattern UNREADABLE = Pattern.compile("While pread .*Input/output error");

  /**
   * Returns the exception for a database that cannot be opened. A database of a later version is
   * not reported as damaged.
   */
  public static RuntimeException opening(RocksDBException cause) {
    var later = LATER.matcher(String.valueOf(cause.getMessage()));
    return later.find()
        ? new UnknownFormatException(
            "the store was written by a later version ("
                + later.group()
                + ")"
                + UnknownFormatException.REMEDY)
        : Database.failure(cause);
  }

  private static boolean isDamage(RocksDBException cause) {
    var status = cause.getStatus();
    return status != null && status.getCode() == Status.Code.Corruption
        || UNREADABLE.matcher(String.valueOf(cause.getMessage())).find();
  }

  private static String text(RocksDBException cause) {
    return isDamage(cause)
        ? "the store is damaged: " + cause.getMessage()
        : "the store failed: " + cause.getMessage();
  }

  public StoreException(RocksDBException cause) {
    super(text(cause), cause);
  }

  /** Whether a read has only ended at a limit that its options set. */
  public boolean isIncomplete() {
    return Database.isIncomplete((RocksDBException) getCause());
  }

  /** Whether a file is damaged. */
  public boolean isDamage() {
    return isDamage((RocksDBException) getCause());
  }
}
