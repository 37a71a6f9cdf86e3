package dev.kelvin.datadir;

import org.jspecify.annotations.NullMarked;

/**
 * A secret in the data directory with which its owner manages the running node. Each start makes a
 * new one, so that the one in an old copy of the disk is of no use.
 */
@NullMarked
public final class OwnerToken {
  public static final String FILE = "owner-token";

  private OwnerToken() {}

  public static String create(DataDirectory directory) {
    var token = Ids.secret();
    PrivateFiles.write(directory.path(), FILE, token, "kelvin admin --data-dir does not work");
    return token;
  }
}
