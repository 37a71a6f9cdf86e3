package dev.kelvin.store.command;

/**
 * The kind of request that a command's payload contains. The code of a kind is part of the log
 * format, on disk and between members.
 *
 * <p>Format version 1 has exactly the kinds of the first release. A later kind needs a later format
 * version, which is written only if all members can read it ({@link CommandCodec}).
 */
public enum CommandKind {
  /** etcdserverpb.PutRequest. */
  PUT(1),
  /** etcdserverpb.DeleteRangeRequest. */
  DELETE_RANGE(2),
  /** etcdserverpb.TxnRequest. */
  TXN(3),
  /** etcdserverpb.CompactionRequest. */
  COMPACT(4),
  /** etcdserverpb.LeaseGrantRequest, with an ID and a time to live that the server has checked. */
  LEASE_GRANT(5),
  /** etcdserverpb.LeaseRevokeRequest. */
  LEASE_REVOKE(6),
  /** {@link LeaseCommand.Expire}. */
  LEASE_EXPIRE(7),
  /** {@link LeaseCommand.Checkpoint}. */
  LEASE_CHECKPOINT(8),
  /** etcdserverpb.AlarmRequest. */
  ALARM(9),
  /** {@link PutWithTtl}. */
  TIMED_PUT(10),
  /**
   * {@link dev.kelvin.store.model.MemberChange}. The log entry has the kind MEMBERSHIP if the set
   * of voters or learners changes.
   */
  MEMBER(16),
  /** kelvin.users.v1.AuthCommand. Needs format version 2. */
  AUTH(17),
  /**
   * kelvin.care.v1.SwitchFormatRequest. This kind and those after it need format version 4 or
   * later.
   */
  FORMAT(18),
  /** kelvin.history.v1.Mark. */
  MARK(19),
  /** kelvin.history.v1.HoldRequest. */
  HOLD(20),
  /** kelvin.migration.v1.ReplayRequest. */
  REPLAY(21),
  /** kelvin.tenant.v1.TenantCommand. Needs format version 6, and 7 with a read limit. */
  TENANT(22),
  /** kelvin.standby.v1.StandbyCommand. This kind and the next need format version 8. */
  STANDBY(23),
  /** kelvin.standby.v1.InstallRequest. */
  INSTALL(24),
  /** kelvin.care.v1.SkipRevisionsCommand. Needs format version 10. */
  SKIP_REVISIONS(25),
  /** kelvin.journal.v1.UndoPinCommand. Needs format version 10. */
  UNDO_PIN(26);

  private final int code;

  CommandKind(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }
}
