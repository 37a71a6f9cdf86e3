package dev.kelvin.runtime;

import com.google.protobuf.MessageLite;
import dev.kelvin.admin.AdminService;
import dev.kelvin.auth.PasswordHasher;
import dev.kelvin.auth.Principal;
import dev.kelvin.error.ApiError;
import dev.kelvin.membership.NodeState;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.proto.peer.JoinRequest;
import dev.kelvin.request.Description;
import dev.kelvin.request.Right;
import dev.kelvin.store.model.Member;
import io.grpc.Status;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Decides who may make which call on the peer port. docs/auth.md has the rules. */
@NullMarked
final class PeerRights {
  /** Who may make a call while the port is locked. Each level includes those after it. */
  enum Level {
    EVERYBODY,
    OBSERVER,
    MEMBER,
    ADMINISTRATOR,
    OWNER
  }

  private final NodeView node;
  private final PasswordHasher passwords;
  private final PeerCredentials owner;

  PeerRights(NodeView node, PasswordHasher passwords, String ownerToken) {
    this.node = node;
    this.passwords = passwords;
    owner = PeerCredentials.token(ownerToken);
  }

  /** A node that cannot tell whether its cluster has authentication counts as locked. */
  boolean isLocked() {
    var state = node.state();
    return node.isClosed()
        || (!node.config.guards().peerOpen()
            && (state == NodeState.STARTING
                || state == NodeState.DAMAGED
                || node.isRefilled()
                || (node.group().isEmpty() && node.rootHash().isPresent())));
  }

  /** Returns who may make a request now. */
  Level level(Object request) {
    if (request instanceof JoinRequest) {
      return Level.MEMBER;
    }
    var right =
        request instanceof MessageLite message ? Description.of(message).right() : Right.ROOT;
    var level =
        switch (right) {
          case ANYBODY -> Level.EVERYBODY;
          case OBSERVER -> node.guardsPeers() ? Level.OBSERVER : Level.EVERYBODY;
          case MEMBER -> Level.MEMBER;
          case DATA_DIRECTORY -> Level.OWNER;
          case USER, KEYS, LEASES, SAME_USER, SAME_ROLE, ROOT -> Level.ADMINISTRATOR;
        };
    return level == Level.OWNER || isLocked() ? level : Level.EVERYBODY;
  }

  /** Whether a caller has a level, as far as this takes no time to tell. */
  boolean hasAtOnce(Level level, PeerCredentials shown) {
    return level == Level.EVERYBODY
        || (level == Level.OBSERVER && shown.match(node.observerCredentials()))
        || (level.compareTo(Level.MEMBER) <= 0 && shown.match(node.memberCredentials()))
        || shown.match(owner);
  }

  /**
   * Whether a caller has a level. Reads files, and can wait for the check of a password.
   *
   * @param chain the certificate that the port has accepted; empty for none
   */
  boolean has(Level level, PeerCredentials shown, List<X509Certificate> chain) {
    return hasAtOnce(level, shown)
        || (level != Level.OWNER
            && (isOfNode(chain)
                || shown.match(node.peerToken())
                || shown.hasPassword(this::isRoot)));
  }

  /** Returns the user that a call names. An unknown name stays out: it may be a password. */
  String user(PeerCredentials shown) {
    return shown.user().filter(name -> node.users().user(name) != null).orElse("");
  }

  private boolean isOfNode(List<X509Certificate> chain) {
    var urls =
        Stream.concat(
            Stream.of(
                node.config.advertisedAddresses().peerUrlsOf(node.memberId(), node.cluster())),
            node.cluster().members().stream().map(Member::peerUrls));
    var hosts =
        urls.flatMap(url -> PeerAddress.first(url).stream()).map(PeerAddress::host).toList();
    return !chain.isEmpty() && node.config.peerTls().isOfNode(chain, hosts);
  }

  private boolean isRoot(String user, String password) {
    var users = node.users();
    if (!users.enabled() || node.state() == NodeState.STARTING || node.isRefilled()) {
      return PeerCredentials.password(user, password).match(node.credentials());
    }
    return passwords.matches(users, user, password)
        && users.admin(new Principal(user, users.revision())) == null;
  }

  /** Whether the options announce a node: it is one of those that form a new cluster. */
  boolean isInitialMember(List<String> peerUrls) {
    var cluster = node.cluster();
    var initial = node.config.initialMembers().stream().map(PeerAddress::authority).toList();
    return cluster.removed().isEmpty()
        && cluster.members().size() <= initial.size()
        && PeerAddress.first(peerUrls).filter(at -> initial.contains(at.authority())).isPresent();
  }

  Status refusal(Level level) {
    if (level == Level.OWNER || node.state() == NodeState.DAMAGED) {
      return Status.PERMISSION_DENIED.withDescription(
          "kelvin: this needs --data-dir with the data directory of this node");
    }
    return node.state() == NodeState.STARTING
        ? Status.UNAVAILABLE.withDescription(ApiError.STARTING.text())
        : Status.PERMISSION_DENIED.withDescription(AdminService.LOCKED);
  }
}
