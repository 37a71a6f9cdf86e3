package dev.kelvin.request;

import com.google.protobuf.MessageLite;
import dev.kelvin.proto.care.ActivityRequest;
import dev.kelvin.proto.care.AddRequest;
import dev.kelvin.proto.care.BootstrapRequest;
import dev.kelvin.proto.care.DemoteRequest;
import dev.kelvin.proto.care.DrainRequest;
import dev.kelvin.proto.care.JoinRequest;
import dev.kelvin.proto.care.LeaveRequest;
import dev.kelvin.proto.care.PromoteRequest;
import dev.kelvin.proto.care.RecoverRequest;
import dev.kelvin.proto.care.RemoveRequest;
import dev.kelvin.proto.care.ResetRootRequest;
import dev.kelvin.proto.care.SetAsideRequest;
import dev.kelvin.proto.care.SkipRevisionsRequest;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.care.TransferRequest;
import dev.kelvin.proto.care.UpdateRequest;
import dev.kelvin.proto.console.DecodeRequest;
import dev.kelvin.proto.console.LeasePageRequest;
import dev.kelvin.proto.console.OverviewRequest;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.AuthStatusRequest;
import dev.kelvin.proto.etcdserverpb.MemberAddRequest;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.MemberPromoteRequest;
import dev.kelvin.proto.etcdserverpb.MemberRemoveRequest;
import dev.kelvin.proto.etcdserverpb.MemberUpdateRequest;
import dev.kelvin.proto.history.HistoryStatusRequest;
import dev.kelvin.proto.history.RevisionAtRequest;
import dev.kelvin.proto.lease.AskRequest;
import dev.kelvin.proto.peer.HashRequest;
import dev.kelvin.proto.peer.PingRequest;
import dev.kelvin.proto.standby.InstallRequest;
import dev.kelvin.proto.standby.StandbyCommand;
import dev.kelvin.proto.tenant.TenantCommand;
import dev.kelvin.proto.tenant.TenantListRequest;
import dev.kelvin.proto.users.AuthCommand;
import dev.kelvin.text.Bytes;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Describes the requests that concern no keys, on the client port and the peer port. */
@NullMarked
public final class Administration {
  private Administration() {}

  static Description describe(MessageLite request) {
    var target = names(request);
    var kind = target.isPresent() ? Description.Kind.ADMINISTRATION : Description.Kind.READ;
    return new Description(kind, right(request), List.of(), target.orElse(Map.of()));
  }

  private static Right right(MessageLite request) {
    return switch (request) {
      case HistoryStatusRequest _,
          DecodeRequest _,
          TenantListRequest _,
          OverviewRequest _,
          LeasePageRequest _,
          RevisionAtRequest _,
          MemberListRequest _,
          dev.kelvin.proto.etcdserverpb.StatusRequest _ ->
          Right.USER;
      case AlarmRequest alarm when alarm.getAction() == AlarmRequest.AlarmAction.GET -> Right.USER;
      case AuthStatusRequest _, PingRequest _ -> Right.ANYBODY;
      case StatusRequest _, AskRequest _ -> Right.OBSERVER;
      case HashRequest _, ActivityRequest _, TransferRequest _ -> Right.MEMBER;
      case ResetRootRequest _ -> Right.DATA_DIRECTORY;
      default -> isForwarded(request) ? Right.MEMBER : Right.ROOT;
    };
  }

  private static boolean isForwarded(MessageLite request) {
    return switch (request) {
      case AddRequest add -> add.getRouting().getForwarded();
      case PromoteRequest promote -> promote.getRouting().getForwarded();
      case RemoveRequest remove -> remove.getRouting().getForwarded();
      case UpdateRequest update -> update.getRouting().getForwarded();
      default -> false;
    };
  }

  /** Returns whom or what a change concerns, by field. Returns empty for other requests. */
  private static Optional<Map<String, String>> names(MessageLite request) {
    if (isForwarded(request)) {
      // The member that has forwarded a call logs it.
      return Optional.empty();
    }
    return Optional.ofNullable(
        switch (request) {
          case AuthCommand command -> names(command);
          case TenantCommand command -> Map.of("tenant", tenant(command));
          case MemberAddRequest add -> urls(add.getPeerURLsList());
          case MemberRemoveRequest remove -> member(remove.getID());
          case MemberUpdateRequest update -> member(update.getID());
          case MemberPromoteRequest promote -> member(promote.getID());
          case AddRequest add -> urls(add.getPeerUrlsList());
          case RemoveRequest remove -> member(remove.getMemberId());
          case UpdateRequest update -> member(update.getMemberId());
          case PromoteRequest promote -> member(promote.getMemberId());
          case JoinRequest join -> urls(join.getMembersList());
          case DrainRequest drain -> member(drain.getMemberId());
          case SetAsideRequest aside -> member(aside.getMemberId());
          case RecoverRequest recover -> member(recover.getMemberId());
          case ResetRootRequest _ -> Map.of("user", "root");
          case StandbyCommand standby when !standby.hasProgress() -> Map.of();
          case BootstrapRequest _,
              LeaveRequest _,
              DemoteRequest _,
              InstallRequest _,
              SkipRevisionsRequest _ ->
              Map.of();
          default -> null;
        });
  }

  /** Returns the user and the role that a command concerns, under these words. */
  public static Map<String, String> names(AuthCommand command) {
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

  public static String tenant(TenantCommand command) {
    return switch (command.getRequestCase()) {
      case ADD -> command.getAdd().getName();
      case SET -> command.getSet().getName();
      case REMOVE -> command.getRemove().getName();
      case COUNT, REQUEST_NOT_SET -> command.getCount();
    };
  }

  private static Map<String, String> member(long id) {
    return Map.of("member", Bytes.id(id));
  }

  private static Map<String, String> urls(List<String> urls) {
    return Map.of("peer_urls", String.join(",", urls));
  }
}
