package dev.kelvin.backup;

import com.google.common.base.CaseFormat;
import org.jspecify.annotations.NullMarked;

/** Why a backup is in its state, or why a command failed. Programs rely on the codes. */
@NullMarked
public enum Reason {
  RUNNING,
  OLD_CLUSTER_FORMAT,
  MIGRATING,
  STANDBY,
  STARTING,
  WRONG_CREDENTIALS,
  TARGET_REFUSED,
  BUCKET_MISSING,
  TARGET_UNREACHABLE,
  TARGET_FULL,
  CLUSTER_UNREACHABLE,
  CLUSTER_REFUSED,
  TEST_RESTORE_FAILED,
  INVALID_OPTION,
  NO_BACKUP,
  NOT_COVERED,
  AMBIGUOUS_TIMELINE,
  DAMAGED,
  WRONG_IDENTITY,
  FOREIGN_TARGET,
  NEWER_TIMELINE,
  COPYING,
  DIFFERS,
  FENCED,
  NOT_DEMOTED,
  NOT_HOME,
  TWO_PRIMARIES,
  FAILED;

  public boolean isHealthy() {
    return this == RUNNING || this == OLD_CLUSTER_FORMAT || this == MIGRATING || this == STANDBY;
  }

  public String code() {
    return CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, name());
  }
}
