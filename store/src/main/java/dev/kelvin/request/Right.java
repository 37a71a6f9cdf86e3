package dev.kelvin.request;

import org.jspecify.annotations.NullMarked;

/** What a client needs to make a request, in a cluster with authentication. */
@NullMarked
public enum Right {
  /** Nothing, not even a name. */
  ANYBODY,
  /** The name of a user. The response has only what that user may know. */
  USER,
  /** The permissions for all keys of the request. */
  KEYS,
  /** A permission for any key. The keys of a lease are checked when they are read. */
  LEASES,
  /** To be the user that the request names. */
  SAME_USER,
  /** To have the role that the request names. */
  SAME_ROLE,
  ROOT,
  /**
   * On the peer port: to be a member that only asks, if all members are new enough to show that.
   */
  OBSERVER,
  /** On the peer port: to be a member. */
  MEMBER,

  /** On the peer port: to read the node's data directory. */
  DATA_DIRECTORY
}
