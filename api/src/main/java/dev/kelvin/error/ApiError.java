package dev.kelvin.error;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An error with which a node refuses a request. Texts that start with {@code etcdserver:} are those
 * of etcd, byte for byte, because clients compare them. Texts that start with {@code kelvin:}
 * belong to errors that etcd does not have.
 *
 * @param code the number of the gRPC status code
 */
public record ApiError(int code, String text) {
  private static final int UNKNOWN = 2;
  private static final int INVALID_ARGUMENT = 3;
  private static final int NOT_FOUND = 5;
  private static final int ALREADY_EXISTS = 6;
  private static final int FORBIDDEN = 7;
  private static final int RESOURCE_EXHAUSTED = 8;
  private static final int FAILED_PRECONDITION = 9;
  private static final int OUT_OF_RANGE = 11;
  private static final int UNIMPLEMENTED = 12;
  private static final int INTERNAL = 13;
  private static final int UNAVAILABLE = 14;
  private static final int DATA_LOSS = 15;
  private static final int UNAUTHENTICATED = 16;

  private static final String FULL = " is full: ";
  private static final String READS_TOO_FAST = " reads too fast: ";
  private static final String TOO_FAST = " writes too fast: ";

  // Keys.
  public static final ApiError EMPTY_KEY =
      new ApiError(INVALID_ARGUMENT, "etcdserver: key is not provided");
  public static final ApiError KEY_NOT_FOUND =
      new ApiError(INVALID_ARGUMENT, "etcdserver: key not found");
  public static final ApiError VALUE_PROVIDED =
      new ApiError(INVALID_ARGUMENT, "etcdserver: value is provided");
  public static final ApiError LEASE_PROVIDED =
      new ApiError(INVALID_ARGUMENT, "etcdserver: lease is provided");
  public static final ApiError TOO_MANY_OPS =
      new ApiError(INVALID_ARGUMENT, "etcdserver: too many operations in txn request");
  public static final ApiError DUPLICATE_KEY =
      new ApiError(INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request");
  public static final ApiError INVALID_SORT =
      new ApiError(INVALID_ARGUMENT, "etcdserver: invalid sort option");
  public static final ApiError STREAM_SORTED =
      new ApiError(UNIMPLEMENTED, "RangeStream does not support custom sort orders");
  public static final ApiError STREAM_FILTERED =
      new ApiError(UNIMPLEMENTED, "RangeStream does not support revision filters");
  public static final ApiError COMPACTED =
      new ApiError(OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted");
  public static final ApiError FUTURE_REVISION =
      new ApiError(OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision");

  // Leases.
  public static final ApiError LEASE_NOT_FOUND =
      new ApiError(NOT_FOUND, "etcdserver: requested lease not found");
  public static final ApiError LEASE_EXISTS =
      new ApiError(FAILED_PRECONDITION, "etcdserver: lease already exists");
  public static final ApiError TTL_TOO_LARGE =
      new ApiError(OUT_OF_RANGE, "etcdserver: too large lease TTL");

  /**
   * A leader decided something by its clock, but the entry was applied in the term of another
   * leader.
   */
  public static final ApiError OTHER_TERM =
      new ApiError(FAILED_PRECONDITION, "kelvin: decided in another term");

  // Limits, disk space and alarms.
  public static final ApiError TOO_LARGE =
      new ApiError(INVALID_ARGUMENT, "etcdserver: request is too large");
  public static final ApiError TOO_MANY_REQUESTS =
      new ApiError(RESOURCE_EXHAUSTED, "etcdserver: too many requests");
  public static final ApiError NO_SPACE =
      new ApiError(RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded");
  public static final ApiError TOO_MANY_LEASES =
      new ApiError(
          RESOURCE_EXHAUSTED,
          "kelvin: too many leases and keys with a TTL: let some end,"
              + " or give all members more memory (--memory)");
  public static final ApiError CORRUPT = new ApiError(DATA_LOSS, "etcdserver: corrupt cluster");

  /** etcd has no limit for the number of alarms. */
  public static final ApiError TOO_MANY_ALARMS =
      new ApiError(RESOURCE_EXHAUSTED, "kelvin: too many alarms");

  /** The write took effect, but what it read is too long to be sent. */
  public static final ApiError ANSWER_TOO_LONG =
      new ApiError(RESOURCE_EXHAUSTED, "kelvin: carried out, but the answer is too long");

  // Members and leadership.
  public static final ApiError BAD_URLS =
      new ApiError(INVALID_ARGUMENT, "etcdserver: given member URLs are invalid");
  public static final ApiError MEMBER_EXISTS =
      new ApiError(FAILED_PRECONDITION, "etcdserver: member ID already exist");
  public static final ApiError PEER_URL_EXISTS =
      new ApiError(FAILED_PRECONDITION, "etcdserver: Peer URLs already exists");
  public static final ApiError MEMBER_NOT_FOUND =
      new ApiError(NOT_FOUND, "etcdserver: member not found");
  public static final ApiError MEMBER_NOT_LEARNER =
      new ApiError(FAILED_PRECONDITION, "etcdserver: can only promote a learner member");
  public static final ApiError TOO_MANY_LEARNERS =
      new ApiError(FAILED_PRECONDITION, "etcdserver: too many learner members in cluster");
  public static final ApiError LEARNER_NOT_READY =
      new ApiError(
          FAILED_PRECONDITION,
          "etcdserver: can only promote a learner member which is in sync with leader");
  public static final ApiError NOT_ENOUGH_STARTED =
      new ApiError(
          FAILED_PRECONDITION,
          "etcdserver: re-configuration failed due to not enough started members");
  public static final ApiError UNHEALTHY =
      new ApiError(UNAVAILABLE, "etcdserver: unhealthy cluster");
  public static final ApiError NOT_LEADER =
      new ApiError(FAILED_PRECONDITION, "etcdserver: not leader");
  public static final ApiError BAD_TRANSFEREE =
      new ApiError(FAILED_PRECONDITION, "etcdserver: bad leader transferee");

  /** etcd gives this timeout no code, so its clients see Unknown. The others are Unavailable. */
  public static final ApiError TRANSFER_TIMEOUT =
      new ApiError(UNKNOWN, "etcdserver: request timed out, leader transfer took too long");

  public static final ApiError IDENTITY_CLAIMED =
      new ApiError(
          FAILED_PRECONDITION, "kelvin: member identity is claimed by another data directory");

  // Locks and elections.
  public static final ApiError SESSION_EXPIRED = new ApiError(UNKNOWN, "mutex: session is expired");
  public static final ApiError ELECTION_NOT_LEADER = new ApiError(UNKNOWN, "election: not leader");
  public static final ApiError ELECTION_NO_LEADER = new ApiError(UNKNOWN, "election: no leader");
  public static final ApiError ELECTION_LEADER_MISSING =
      new ApiError(UNKNOWN, "\"leader\" field must be provided");

  // Users and roles.
  public static final ApiError AUTH_NOT_ENABLED =
      new ApiError(FAILED_PRECONDITION, "etcdserver: authentication is not enabled");
  public static final ApiError NO_ROOT_USER =
      new ApiError(FAILED_PRECONDITION, "etcdserver: root user does not exist");
  public static final ApiError NO_ROOT_ROLE =
      new ApiError(FAILED_PRECONDITION, "etcdserver: root user does not have root role");
  public static final ApiError USER_EMPTY =
      new ApiError(INVALID_ARGUMENT, "etcdserver: user name is empty");
  public static final ApiError USER_EXISTS =
      new ApiError(FAILED_PRECONDITION, "etcdserver: user name already exists");
  public static final ApiError USER_NOT_FOUND =
      new ApiError(FAILED_PRECONDITION, "etcdserver: user name not found");
  public static final ApiError ROLE_EMPTY =
      new ApiError(INVALID_ARGUMENT, "etcdserver: role name is empty");
  public static final ApiError ROLE_EXISTS =
      new ApiError(FAILED_PRECONDITION, "etcdserver: role name already exists");
  public static final ApiError ROLE_NOT_FOUND =
      new ApiError(FAILED_PRECONDITION, "etcdserver: role name not found");
  public static final ApiError ROLE_NOT_GRANTED =
      new ApiError(FAILED_PRECONDITION, "etcdserver: role is not granted to the user");
  public static final ApiError PERMISSION_NOT_GIVEN =
      new ApiError(INVALID_ARGUMENT, "etcdserver: permission not given");
  public static final ApiError PERMISSION_NOT_GRANTED =
      new ApiError(FAILED_PRECONDITION, "etcdserver: permission is not granted to the role");
  public static final ApiError PERMISSION_DENIED =
      new ApiError(FORBIDDEN, "etcdserver: permission denied");
  public static final ApiError INVALID_AUTH_MANAGEMENT =
      new ApiError(INVALID_ARGUMENT, "etcdserver: invalid auth management");
  public static final ApiError INVALID_AUTH_TOKEN =
      new ApiError(UNAUTHENTICATED, "etcdserver: invalid auth token");
  public static final ApiError OLD_AUTH_REVISION =
      new ApiError(INVALID_ARGUMENT, "etcdserver: revision of auth store is old");
  public static final ApiError WRONG_PASSWORD =
      new ApiError(
          INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password");

  /** A client has sent a hash that is not in Base64. As in etcd, this error has no code. */
  public static final ApiError NO_PASSWORD_USER =
      new ApiError(UNKNOWN, "auth: authentication failed, password was given for no password user");

  /** etcd's limit for a new password, which has no code either. */
  public static final ApiError PASSWORD_TOO_LONG =
      new ApiError(UNKNOWN, "bcrypt: password length exceeds 72 bytes");

  /** The node has only the public key for its tokens. */
  public static final ApiError VERIFY_ONLY =
      new ApiError(UNKNOWN, "auth: token signing attempted with verify-only key");

  /** etcd has no limits for users and roles. */
  public static final ApiError USER_NAME_TOO_LONG =
      new ApiError(INVALID_ARGUMENT, "kelvin: the name of a user can have at most 1024 bytes");

  public static final ApiError TOO_MANY_USERS =
      new ApiError(RESOURCE_EXHAUSTED, "kelvin: users and roles take more than 4 MiB");

  public static final ApiError MEMBER_TOO_OLD =
      new ApiError(
          FAILED_PRECONDITION,
          "kelvin: this cluster has users and roles, which the release of the node cannot read;"
              + " start a later one");

  // The cluster format, the journal and migrations.

  public static final ApiError OLD_FORMAT =
      failedPrecondition(
          "this works when the upgrade of the cluster is finished; kelvin admin status names the members that hold it up");
  public static final ApiError RELEASE_TOO_OLD =
      failedPrecondition(
          "a member before 0.6.0 cannot run beside this release; upgrade it to 0.6.0 first; or save a snapshot, stop all, and start them with this release");
  public static final ApiError FORMAT_TOO_NEW =
      failedPrecondition(
          "this cluster has a format that the release of the node cannot read; start a later one");
  public static final ApiError OTHER_CLUSTER =
      failedPrecondition("the request is meant for another cluster");

  /** Another member may still have them. */
  public static final ApiError CHANGES_GONE =
      new ApiError(OUT_OF_RANGE, "kelvin: the changes after this position are not kept");

  public static final ApiError MIGRATING =
      failedPrecondition(
          "this cluster is a copy of an etcd, and takes no writes before kelvin migrate cutover");
  public static final ApiError INCOMPLETE_COPY =
      failedPrecondition(
          "this cluster is still copying an etcd, and lacks keys; read from etcd, or wait for kelvin migrate follow");
  public static final ApiError REPLAY_CONFLICT =
      failedPrecondition("the records do not follow those that the cluster has");

  // Standby clusters.
  public static final ApiError STANDBY =
      failedPrecondition(
          "this cluster is a standby, and serves only serializable reads; use the primary, or see kelvin standby promote");
  public static final ApiError FENCED =
      failedPrecondition(
          "this cluster is fenced, and serves only serializable reads; use the primary, or see kelvin standby status");
  public static final ApiError UNCONFIRMED =
      new ApiError(
          UNAVAILABLE,
          "kelvin: this cluster has been away, and a standby may have taken over; it serves when its backup agent has checked that, or two minutes after its start");
  public static final ApiError NOT_STANDBY = failedPrecondition("this cluster is no standby");

  // Downgrades.
  public static final ApiError WRONG_DOWNGRADE_FORMAT =
      new ApiError(INVALID_ARGUMENT, "etcdserver: wrong downgrade target version format");
  public static final ApiError INVALID_DOWNGRADE_TARGET =
      new ApiError(INVALID_ARGUMENT, "etcdserver: invalid downgrade target version");
  public static final ApiError UNKNOWN_METHOD = new ApiError(UNKNOWN, "etcdserver: unknown method");

  // The state of the node or the cluster.
  public static final ApiError TIMEOUT = new ApiError(UNAVAILABLE, "etcdserver: request timed out");
  public static final ApiError NO_LEADER = new ApiError(UNAVAILABLE, "etcdserver: no leader");
  public static final ApiError STOPPED = new ApiError(UNAVAILABLE, "etcdserver: server stopped");
  public static final ApiError MOVED =
      new ApiError(UNAVAILABLE, "kelvin: connect again, to reach another member");
  public static final ApiError BROKEN_OFF =
      new ApiError(UNAVAILABLE, "kelvin: the node has broken the response off");
  public static final ApiError LEARNER =
      new ApiError(FAILED_PRECONDITION, "etcdserver: rpc not supported for learner");
  public static final ApiError WAITING =
      new ApiError(
          UNAVAILABLE,
          "kelvin: this node waits to be bootstrapped or joined and serves no requests yet");
  public static final ApiError STARTING =
      new ApiError(UNAVAILABLE, "kelvin: this node opens its data and serves no requests yet");
  public static final ApiError FORMING =
      new ApiError(
          UNAVAILABLE,
          "kelvin: this cluster serves no requests until all members of --initial-cluster have joined");
  public static final ApiError DAMAGED =
      new ApiError(UNAVAILABLE, "kelvin: the data of this node is damaged; ask another node");
  public static final ApiError ABSTAINING =
      new ApiError(
          UNAVAILABLE,
          "kelvin: the data of this member has gone back in time, or differs from that of others; ask another member");
  public static final ApiError DISK_FULL =
      new ApiError(UNAVAILABLE, "kelvin: the disk of this node is full; ask another node");
  public static final ApiError NO_ROOM_TO_DEFRAGMENT =
      new ApiError(
          RESOURCE_EXHAUSTED,
          "kelvin: the disk has no room to defragment; free some space or enlarge the disk");
  public static final ApiError DISK_HANGS =
      new ApiError(UNAVAILABLE, "kelvin: the disk of this node hangs; ask another node");
  public static final ApiError REMOVED =
      new ApiError(
          UNAVAILABLE, "kelvin: this node was removed from its cluster and serves no requests");

  // Invalid messages, and defects.
  /** gRPC uses this code for a message that cannot be parsed. */
  public static final ApiError UNREADABLE =
      new ApiError(INTERNAL, "kelvin: request is not a valid protobuf message of its type");

  /**
   * The payload of a log entry is not a valid request of its kind. The servers refuse such
   * requests, so none should reach the log.
   */
  public static final ApiError MALFORMED =
      new ApiError(INVALID_ARGUMENT, "kelvin: malformed request");

  /** A defect of the node. The log of the node has the details. */
  public static final ApiError INTERNAL_ERROR =
      new ApiError(INTERNAL, "kelvin: internal error, see the node's log");

  private static final Set<String> NOT_CARRIED_OUT =
      Stream.of(
              NO_LEADER,
              TOO_MANY_REQUESTS,
              STOPPED,
              LEARNER,
              WAITING,
              STARTING,
              FORMING,
              UNCONFIRMED,
              DAMAGED,
              ABSTAINING,
              DISK_FULL,
              REMOVED)
          .map(ApiError::text)
          .collect(Collectors.toUnmodifiableSet());

  /** The errors for a token that has expired, or that is older than the last change of users. */
  private static final Set<String> TOKEN_REFUSED =
      Set.of(INVALID_AUTH_TOKEN.text, OLD_AUTH_REVISION.text);

  /**
   * The errors for a call without a token. The second one comes if the name in the certificate of
   * the client counts as the user.
   */
  private static final Set<String> TOKEN_MISSING = Set.of(USER_EMPTY.text, PERMISSION_DENIED.text);

  /**
   * Whether an error with this text proves that the request is in no log, so that a client may send
   * it again to another node.
   */
  public static boolean isNotCarriedOut(String text) {
    return text != null && NOT_CARRIED_OUT.contains(text);
  }

  /**
   * Whether an error with this text means that the token of a call is missing or not valid any
   * more. The call was not carried out, and can succeed after a login.
   *
   * @param token the token of the call; empty if it had none
   */
  public static boolean needsLogin(String text, String token) {
    return text != null
        && (TOKEN_REFUSED.contains(text) || token.isEmpty() && TOKEN_MISSING.contains(text));
  }

  /** A request that does not fit the state of the node or the cluster. */
  public static ApiError failedPrecondition(String text) {
    return new ApiError(FAILED_PRECONDITION, "kelvin: " + text);
  }

  /** The data of this node is damaged. Unlike after {@link #STOPPED}, clients do not retry here. */
  public static ApiError dataLoss(String text) {
    return new ApiError(DATA_LOSS, "kelvin: " + text);
  }

  public static ApiError invalidArgument(String text) {
    return new ApiError(INVALID_ARGUMENT, "kelvin: " + text);
  }

  public static ApiError tenantExists(String name) {
    return new ApiError(ALREADY_EXISTS, "kelvin: tenant " + name + " exists already");
  }

  public static ApiError tenantNotFound(String name) {
    return new ApiError(NOT_FOUND, "kelvin: there is no tenant " + name);
  }

  /** A request would take a tenant beyond a limit, until it gives something up. */
  public static ApiError tenantFull(String name, String text) {
    return new ApiError(RESOURCE_EXHAUSTED, "kelvin: tenant " + name + FULL + text);
  }

  /** A tenant has written more than its limit, and has to wait. */
  public static ApiError tenantTooFast(String name, String limit, long waitSeconds) {
    return new ApiError(
        RESOURCE_EXHAUSTED,
        "kelvin: tenant %s%sits limit is %s a second; try again in %d s"
            .formatted(name, TOO_FAST, limit, waitSeconds));
  }

  /** The error for a read beyond the rate of its tenant. */
  public static ApiError tenantReadsTooFast(String name, String limit, long waitSeconds) {
    return new ApiError(
        RESOURCE_EXHAUSTED,
        "kelvin: tenant %s%sits limit is %s a second on each member; try again in %d s"
            .formatted(name, READS_TOO_FAST, limit, waitSeconds));
  }

  /** The error for a put of a long key, for which the store's indexes have no memory. */
  public static ApiError tooManyLongKeys(String limit) {
    return new ApiError(
        RESOURCE_EXHAUSTED,
        "kelvin: keys of more than 1 KiB and their old versions have used up their %s of memory;"
                .formatted(limit)
            + " keep large data in values, or delete such keys, compact a revision after their"
            + " deletion, and defragment");
  }

  /** Returns how long a client should wait before it repeats a request that can succeed later. */
  public long waitSeconds() {
    return isTenantTooFast(text) ? Long.parseLong(text.replaceAll(".* (\\d+) s", "$1")) : 1;
  }

  /** Whether a text is that of {@link #tenantTooFast} or {@link #tenantReadsTooFast}. */
  public static boolean isTenantTooFast(String text) {
    return text != null
        && text.startsWith("kelvin: tenant ")
        && (text.contains(TOO_FAST) || text.contains(READS_TOO_FAST));
  }

  /** Whether a text is that of {@link #tenantFull}. */
  public static boolean isTenantFull(String text) {
    return text != null && text.startsWith("kelvin: tenant ") && text.contains(FULL);
  }

  /** etcd's error for an answer that is too long to be sent. */
  public static ApiError answerTooLong(long bytes, long maxBytes) {
    return new ApiError(
        RESOURCE_EXHAUSTED,
        "grpc: trying to send message larger than max (%d vs. %d)".formatted(bytes, maxBytes));
  }

  /**
   * Converts this error into the one that the lock and election services return. In etcd, these
   * services are clients of their own server, and the status code is lost on the way. An error
   * after which a retry can succeed keeps its code.
   */
  public ApiError ofInnerRequest() {
    boolean worthRetrying = code == UNAVAILABLE || code == RESOURCE_EXHAUSTED;
    return worthRetrying ? this : new ApiError(UNKNOWN, text);
  }

  /** Whether a refusal says that the cluster is no primary. */
  public static boolean isOfStandby(String message) {
    return STANDBY.text().equals(message) || FENCED.text().equals(message);
  }
}
