package dev.kelvin.differential;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** The errors of etcd's API, and why a run never meets some of them, or of the options. */
final class NeverMet {
  /** The texts of etcd's {@code rpctypes/error.go}. */
  static final TreeSet<String> TEXTS = new TreeSet<>();

  private static final Map<String, String> REASONS = new HashMap<>();

  private NeverMet() {}

  /** Null if it should be met. */
  static String reason(String name) {
    return REASONS.get(name);
  }

  private static void because(String reason, String... names) {
    for (var name : names) {
      REASONS.put(name, reason);
    }
  }

  static {
    because("etcd has no case for it, and no answer", "AlarmRequest.action=unknown");
    because("downgrades have a test of their own", "DowngradeRequest.action=ENABLE");
    because("etcd has no case for it", "DowngradeRequest.action=unknown");
    because(
        "only when users change while a request is on its way",
        "etcdserver: revision of auth store is old");
    because(
        "only where there is a version to go down to",
        "etcdserver: cluster has a downgrade job in progress",
        "etcdserver: cluster version not found during downgrade");
    because(
        "one healthy node has none of the trouble; chaos and process tests do",
        "etcdserver: leader changed",
        "etcdserver: no leader",
        "etcdserver: not leader",
        "etcdserver: server stopped",
        "etcdserver: unhealthy cluster",
        "etcdserver: too many requests",
        "etcdserver: request timed out",
        "etcdserver: request timed out, possibly due to connection lost",
        "etcdserver: request timed out, possibly due to previous leader failure",
        "etcdserver: request timed out, waiting for the applied index took too long");
    because(
        "membership tests meet it: it takes more members",
        "etcdserver: re-configuration failed due to not enough started members",
        "etcdserver: rpc not supported for learner");
    because(
        "only between members of etcd",
        "etcdserver: cluster ID mismatch",
        "etcdserver: member ID already exist",
        "etcdserver: not capable");
    because(
        "only in etcd's own client",
        "etcdserver: invalid client api version",
        "etcdserver: context deadline exceeded",
        "etcdserver: request canceled");
    because(
        "etcd only logs it, and answers a CANCEL as if there had been a job",
        "etcdserver: no inflight downgrade job");
    because("said to a stream that its client has left", "etcdserver: watch canceled");
    REASONS.keySet().stream().filter(name -> name.startsWith("etcdserver:")).forEach(TEXTS::add);
    // To be met.
    TEXTS.addAll(
        List.of(
            "etcdserver: mvcc: database space exceeded",
            "etcdserver: corrupt cluster",
            "etcdserver: invalid downgrade target version",
            "etcdserver: wrong downgrade target version format",
            "etcdserver: Peer URLs already exists",
            "etcdserver: bad leader transferee",
            "etcdserver: can only promote a learner member which is in sync with leader",
            "etcdserver: can only promote a learner member",
            "etcdserver: duplicate key given in txn request",
            "etcdserver: given member URLs are invalid",
            "etcdserver: invalid sort option",
            "etcdserver: key is not provided",
            "etcdserver: key not found",
            "etcdserver: lease already exists",
            "etcdserver: lease is provided",
            "etcdserver: member not found",
            "etcdserver: mvcc: required revision has been compacted",
            "etcdserver: mvcc: required revision is a future revision",
            "etcdserver: request is too large",
            "etcdserver: requested lease not found",
            "etcdserver: too large lease TTL",
            "etcdserver: too many learner members in cluster",
            "etcdserver: too many operations in txn request",
            "etcdserver: value is provided",
            "etcdserver: authentication failed, invalid user ID or password",
            "etcdserver: authentication is not enabled",
            "etcdserver: invalid auth management",
            "etcdserver: invalid auth token",
            "etcdserver: permission denied",
            "etcdserver: permission is not granted to the role",
            "etcdserver: permission not given",
            "etcdserver: role is not granted to the user",
            "etcdserver: role name already exists",
            "etcdserver: role name is empty",
            "etcdserver: role name not found",
            "etcdserver: root user does not exist",
            "etcdserver: root user does not have root role",
            "etcdserver: user name already exists",
            "etcdserver: user name is empty",
            "etcdserver: user name not found",
            "mvcc: watcher range is empty",
            "mvcc: duplicate watch ID provided on the WatchStream"));
  }
}
