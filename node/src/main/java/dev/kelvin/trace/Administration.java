package dev.kelvin.trace;

import com.google.protobuf.MessageLite;
import dev.kelvin.auth.AuthState;
import dev.kelvin.cli.Bytes;
import dev.kelvin.proto.care.AddRequest;
import dev.kelvin.proto.care.BootstrapRequest;
import dev.kelvin.proto.care.JoinRequest;
import dev.kelvin.proto.care.LeaveRequest;
import dev.kelvin.proto.care.PromoteRequest;
import dev.kelvin.proto.care.RecoverRequest;
import dev.kelvin.proto.care.RemoveRequest;
import dev.kelvin.proto.care.ResetRootRequest;
import dev.kelvin.proto.care.SetAsideRequest;
import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.proto.care.UpdateRequest;
import dev.kelvin.proto.etcdserverpb.MemberAddRequest;
import dev.kelvin.proto.etcdserverpb.MemberPromoteRequest;
import dev.kelvin.proto.etcdserverpb.MemberRemoveRequest;
import dev.kelvin.proto.etcdserverpb.MemberUpdateRequest;
import dev.kelvin.proto.tenant.TenantCommand;
import dev.kelvin.proto.users.AuthCommand;
import dev.kelvin.store.tenant.TenantRules;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Knows the requests that change users, roles and members, on the client port and the peer port.
 */
final class Administration {
  private Administration() {}

  /** Returns whom or what such a request concerns, by field. Returns empty for other requests. */
  static Optional<Map<String, String>> names(MessageLite request) {
    return Optional.ofNullable(
        switch (request) {
          case AuthCommand command -> names(command);
          case TenantCommand command -> Map.of("tenant", TenantRules.subject(command).getName());
          case MemberAddRequest add -> urls(add.getPeerURLsList());
          case MemberRemoveRequest remove -> member(remove.getID());
          case MemberUpdateRequest update -> member(update.getID());
          case MemberPromoteRequest promote -> member(promote.getID());
          // The member that has forwarded a call logs it.
          case AddRequest add when !add.getRouting().getForwarded() -> urls(add.getPeerUrlsList());
          case RemoveRequest remove when !remove.getRouting().getForwarded() ->
              member(remove.getMemberId());
          case UpdateRequest update when !update.getRouting().getForwarded() ->
              member(update.getMemberId());
          case PromoteRequest promote when !promote.getRouting().getForwarded() ->
              member(promote.getMemberId());
          case JoinRequest join -> urls(join.getMembersList());
          case SetAsideRequest aside -> member(aside.getMemberId());
          case RecoverRequest recover -> member(recover.getMemberId());
          case ResetRootRequest _ -> Map.of("user", AuthState.ROOT);
          case SwitchFormatRequest format ->
              Map.of("cluster_format", Integer.toString(format.getClusterFormat()));
          case BootstrapRequest _, LeaveRequest _ -> Map.of();
          default -> null;
        });
  }

  private static Map<String, String> names(AuthCommand command) {
    return switch (command.getRequestCase()) {
      case USER_ADD -> Map.of("user", command.getUserAdd().getName());
      case USER_DELETE -> Map.of("user", command.getUserDelete().getName());
      case USER_CHANGE_PASSWORD -> Map.of("user", command.getUserChangePassword().getName());
      case USER_GRANT_ROLE ->
          Map.of(
              "user",
              command.getUserGrantRole().getUser(),
              "role",
              command.getUserGrantRole().getRole());
      case USER_REVOKE_ROLE ->
          Map.of(
              "user",
              command.getUserRevokeRole().getName(),
              "role",
              command.getUserRevokeRole().getRole());
      case ROLE_ADD -> Map.of("role", command.getRoleAdd().getName());
      case ROLE_DELETE -> Map.of("role", command.getRoleDelete().getRole());
      case ROLE_GRANT_PERMISSION -> {
        var grant = command.getRoleGrantPermission();
        var permission = grant.getPerm();
        yield Map.of(
            "role", grant.getName(),
            "permission", permission.getPermType().name().toLowerCase(Locale.ROOT),
            "key", Texts.of(permission.getKey()),
            "end", Texts.of(permission.getRangeEnd()));
      }
      case ROLE_REVOKE_PERMISSION -> {
        var revoke = command.getRoleRevokePermission();
        yield Map.of(
            "role", revoke.getRole(),
            "key", Texts.of(revoke.getKey()),
            "end", Texts.of(revoke.getRangeEnd()));
      }
      default -> Map.of();
    };
  }

  private static Map<String, String> member(long id) {
    return Map.of("member", Bytes.id(id));
  }

  private static Map<String, String> urls(List<String> urls) {
    return Map.of("peer_urls", String.join(",", urls));
  }
}
