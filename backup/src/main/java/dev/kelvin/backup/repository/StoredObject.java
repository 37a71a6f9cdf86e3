package dev.kelvin.backup.repository;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import org.jspecify.annotations.NullMarked;

/** An object whose name has the checksum of its bytes. */
@NullMarked
public sealed interface StoredObject permits BackupObject, DigestObject {
  String timeline();

  String name();

  String checksum();

  boolean encrypted();

  default BackupException damaged(String how) {
    return new BackupException(Reason.DAMAGED, name() + " " + how);
  }
}
