package dev.kelvin.store.model;

import org.rocksdb.RocksDBException;

/**
 * Thrown when the database finds no space on the disk. The failed write had no effect and can be
 * repeated. It succeeds when there is space and the database has noticed this, which takes a few
 * seconds.
 */
public final class NoSpaceException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public NoSpaceException(RocksDBException cause) {
    super(cause.getMessage(), cause);
  }

  public NoSpaceException(String message) {
    super(message);
  }
}
