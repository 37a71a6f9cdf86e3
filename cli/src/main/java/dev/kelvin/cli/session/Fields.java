package dev.kelvin.cli.session;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kelvin.cli.output.GoString;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.etcdserverpb.AlarmMember;
import dev.kelvin.proto.etcdserverpb.AlarmResponse;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetResponse;
import dev.kelvin.proto.etcdserverpb.AuthRoleListResponse;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.LeaseGrantResponse;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesResponse;
import dev.kelvin.proto.etcdserverpb.LeaseStatus;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kelvin.proto.etcdserverpb.Member;
import dev.kelvin.proto.etcdserverpb.MemberListResponse;
import dev.kelvin.proto.etcdserverpb.PutResponse;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.etcdserverpb.ResponseOp;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.text.Bytes;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Builds etcdctl's output format {@code fields}, which has a line such as {@code "Count" : 3} for
 * each value.
 */
@NullMarked
public final class Fields {
  private final StringBuilder text = new StringBuilder();
  private final boolean hex;

  public Fields(Session session) {
    hex = session.hex();
  }

  public Fields add(String name, Object value) {
    text.append('"').append(name).append("\" : ").append(value).append('\n');
    return this;
  }

  public Fields quoted(String name, String value) {
    return add(name, GoString.of(value));
  }

  private Fields quoted(String name, ByteString value) {
    return add(name, GoString.of(value));
  }

  private Fields id(String name, long id) {
    return add(name, hex ? Bytes.id(id) : Long.toUnsignedString(id));
  }

  private Fields lease(String name, long id) {
    return add(name, hex ? Bytes.lease(id) : Long.toString(id));
  }

  public Fields header(ResponseHeader header) {
    id("ClusterID", header.getClusterId()).id("MemberID", header.getMemberId());
    if (header.getRevision() > 0) {
      add("Revision", header.getRevision());
    }
    return add("RaftTerm", header.getRaftTerm());
  }

  /** Adds all fields of a response, or of a part of one. */
  public Fields message(MessageLite message) {
    return switch (message) {
      case ResponseHeader header -> header(header);
      case KeyValue kv -> keyValue("", kv);
      case RangeResponse range ->
          header(range.getHeader())
              .all(range.getKvsList())
              .add("More", range.getMore())
              .add("Count", range.getCount());
      case PutResponse put ->
          header(put.getHeader()).previous(put.hasPrevKv() ? List.of(put.getPrevKv()) : List.of());
      case DeleteRangeResponse delete ->
          header(delete.getHeader())
              .add("Deleted", delete.getDeleted())
              .previous(delete.getPrevKvsList());
      case TxnResponse txn ->
          header(txn.getHeader()).add("Succeeded", txn.getSucceeded()).all(txn.getResponsesList());
      case ResponseOp op when op.hasResponseRange() -> message(op.getResponseRange());
      case ResponseOp op when op.hasResponsePut() -> message(op.getResponsePut());
      case ResponseOp op when op.hasResponseDeleteRange() -> message(op.getResponseDeleteRange());
      case WatchResponse watch -> header(watch.getHeader()).all(watch.getEventsList());
      case Event event ->
          add("Type", event.getType())
              .previous(event.hasPrevKv() ? List.of(event.getPrevKv()) : List.of())
              .message(event.getKv());
      case LeaseGrantResponse grant ->
          header(grant.getHeader()).lease("ID", grant.getID()).add("TTL", grant.getTTL());
      case LeaseKeepAliveResponse renewal ->
          header(renewal.getHeader()).lease("ID", renewal.getID()).add("TTL", renewal.getTTL());
      case LeaseTimeToLiveResponse time -> timeToLive(time);
      case LeaseLeasesResponse list -> header(list.getHeader()).all(list.getLeasesList());
      case LeaseStatus lease -> lease("ID", lease.getID());
      case MemberListResponse list -> header(list.getHeader()).all(list.getMembersList());
      case Member member -> member(member);
      case AlarmResponse list -> header(list.getHeader()).all(list.getAlarmsList());
      case AlarmMember alarm ->
          id("MemberID", alarm.getMemberID()).add("AlarmType", alarm.getAlarm()).newline();
      case AuthRoleListResponse list -> header(list.getHeader()).roles(list.getRolesList());
      case AuthRoleGetResponse role -> header(role.getHeader()).all(role.getPermList());
      // etcdctl has two spaces before the type.
      case Permission permission ->
          add("PermType", " " + permission.getPermType())
              .quoted("Key", permission.getKey())
              .quoted("RangeEnd", permission.getRangeEnd());
      default -> throw new FailedException(Exit.FAILURE, "an unknown answer");
    };
  }

  private Fields all(List<? extends MessageLite> messages) {
    messages.forEach(this::message);
    return this;
  }

  private Fields previous(List<KeyValue> kvs) {
    kvs.forEach(kv -> keyValue("Prev", kv));
    return this;
  }

  private Fields keyValue(String prefix, KeyValue kv) {
    return quoted(prefix + "Key", kv.getKey())
        .add(prefix + "CreateRevision", kv.getCreateRevision())
        .add(prefix + "ModRevision", kv.getModRevision())
        .add(prefix + "Version", kv.getVersion())
        .quoted(prefix + "Value", kv.getValue())
        .lease(prefix + "Lease", kv.getLease());
  }

  private Fields timeToLive(LeaseTimeToLiveResponse time) {
    header(time.getHeader()).lease("ID", time.getID());
    add("TTL", time.getTTL()).add("GrantedTTL", time.getGrantedTTL());
    time.getKeysList().forEach(key -> quoted("Key", key));
    return this;
  }

  private Fields member(Member member) {
    id("ID", member.getID()).quoted("Name", member.getName());
    member.getPeerURLsList().forEach(url -> quoted("PeerURL", url));
    member.getClientURLsList().forEach(url -> quoted("ClientURL", url));
    return add("IsLearner", member.getIsLearner()).newline();
  }

  private Fields roles(List<String> roles) {
    text.append("\"Roles\" :");
    roles.forEach(role -> text.append(' ').append(GoString.of(role)));
    return newline();
  }

  private Fields newline() {
    text.append('\n');
    return this;
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
