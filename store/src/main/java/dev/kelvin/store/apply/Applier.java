package dev.kelvin.store.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.kelvin.auth.AuthChanges;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.Principal;
import dev.kelvin.auth.RequestRights;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.proto.care.SkipRevisionsCommand;
import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.AlarmResponse;
import dev.kelvin.proto.etcdserverpb.AlarmType;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.CompactionResponse;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.history.Author;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.journal.UndoPinCommand;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.standby.InstallRequest;
import dev.kelvin.proto.standby.StandbyCommand;
import dev.kelvin.proto.tenant.TenantChanged;
import dev.kelvin.proto.tenant.TenantCommand;
import dev.kelvin.proto.users.AuthCommand;
import dev.kelvin.request.Description;
import dev.kelvin.store.command.Command;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.LeaseCommand;
import dev.kelvin.store.command.MemberChangeCodec;
import dev.kelvin.store.command.Payloads;
import dev.kelvin.store.command.PutWithTtl;
import dev.kelvin.store.model.Alarm;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Members;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Standbys;
import dev.kelvin.store.model.StoreMeter;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.scan.DatabaseSource;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Executes commands on a {@link WriteTxn}. The same commands on the same state write the same rows
 * on every member.
 *
 * <p>This is the last step of a write. {@link LogApplier} passes the committed entries on. The
 * first step is {@code api.Writes}.
 */
public final class Applier {
  private final WriteTxn state;
  private final LeaseBatch leases;
  private final TenantBatch tenants;
  private final DatabaseSource base;
  private final JournalBatch journal;
  private final Revisions revisions;
  private final KeyCommands keyCommands;
  private final LeaseCommands leaseCommands;
  private final Supplier<UnreadRanges> later;
  private ClusterState cluster;
  private final StoreMeter.Batch counts = new StoreMeter.Batch();
  private Alarms alarms;
  private AuthState auth;

  /** Whoever made the current request. */
  private Principal client;

  /**
   * Maximum bytes of keys and values in an answer that is not sent in pieces. The servers measure
   * an answer before they propose the request, and admit at most a sixteenth of the heap. So it
   * exceeds this limit only if the data have grown since then.
   */
  public static final long MAX_ANSWER =
      Math.clamp(MemoryPlan.PROCESS.heapBytes() / 8, 32 << 20, 1 << 30);

  Applier(
      WriteTxn state,
      LeaseBatch leases,
      TenantBatch tenants,
      DatabaseSource base,
      RowBatch rows,
      Alarms alarms,
      AuthState auth,
      boolean tell,
      Supplier<UnreadRanges> later) {
    this.state = state;
    this.leases = leases;
    this.tenants = tenants;
    this.base = base;
    cluster = base.meta().cluster();
    journal = new JournalBatch(base.meta().journal(), rows);
    this.alarms = alarms;
    this.auth = auth;
    this.later = later;
    revisions = new Revisions(state, leases, tenants, journal, tell);
    leaseCommands = new LeaseCommands(state, revisions, leases, tenants, journal, counts);
    keyCommands = new KeyCommands(state, revisions, leaseCommands, tenants, base, counts);
  }

  Revisions revisions() {
    return revisions;
  }

  ClusterState cluster() {
    return cluster;
  }

  /** Metrics of all commands so far. */
  StoreMeter.Batch counts() {
    return counts;
  }

  Alarms alarms() {
    return alarms;
  }

  AuthState auth() {
    return auth;
  }

  void auth(AuthState next) {
    auth = next;
  }

  JournalState journal() {
    journal.noteReadLimits(tenants);
    return journal.state();
  }

  LeaseBatch leases() {
    return leases;
  }

  TenantBatch tenants() {
    return tenants;
  }

  WriteTxn state() {
    return state;
  }

  /**
   * Applies a command.
   *
   * @param term term of the command's log entry
   * @param wanted whether a caller on this node waits for the outcome
   * @return the outcome; may be null if it is not wanted
   * @throws WriteTxn.LargeCommandException if the command changes more than one write can hold; it
   *     has not changed anything then
   */
  Outcome apply(Command command, long term, boolean wanted) {
    client = command.client();
    revisions.begin(command, tenants.tenants().ofUser(auth, client.user()));
    var response = wanted ? new Response(state, revisions, later, base.earlyCompaction()) : null;
    try {
      var refusal = refusal(command);
      if (refusal != null) {
        return new Outcome.Failed(refusal);
      }
      var outcome =
          switch (command.kind()) {
            case PUT -> put(parse(PutRequest.parser(), command), response);
            case TIMED_PUT -> timedPut(PutWithTtl.decode(command.payload()));
            case DELETE_RANGE -> delete(parse(DeleteRangeRequest.parser(), command), response);
            case TXN -> txn(parse(TxnRequest.parser(), command), command, response);
            case COMPACT -> compact(parse(CompactionRequest.parser(), command));
            case LEASE_GRANT -> leaseCommands.grant(parse(LeaseGrantRequest.parser(), command));
            case LEASE_REVOKE -> revoke(parse(LeaseRevokeRequest.parser(), command));
            case LEASE_EXPIRE ->
                leaseCommands.expire(LeaseCommand.Expire.decode(command.payload()), term);
            case LEASE_CHECKPOINT ->
                leaseCommands.checkpoint(LeaseCommand.Checkpoint.decode(command.payload()), term);
            case ALARM -> alarm(parse(AlarmRequest.parser(), command));
            case FORMAT ->
                journal.switchFormat(
                    parse(SwitchFormatRequest.parser(), command), cluster, state.revision());
            case MARK -> journal.mark(parse(Mark.parser(), command), state);
            case HOLD ->
                journal.holds.hold(
                    parse(HoldRequest.parser(), command),
                    Standbys.timelineId(journal.state(), cluster.id()),
                    state.revision());
            case REPLAY ->
                new Replay(this, journal, base, client).run(parse(ReplayRequest.parser(), command));
            case TENANT -> changeTenants(parse(TenantCommand.parser(), command));
            case STANDBY -> roles().run(parse(StandbyCommand.parser(), command));
            case INSTALL -> roles().refuse(parse(InstallRequest.parser(), command));
            case SKIP_REVISIONS ->
                roles().skipRevisions(parse(SkipRevisionsCommand.parser(), command));
            case UNDO_PIN -> journal.undoPins.run(parse(UndoPinCommand.parser(), command), state);
            case MEMBER -> member(command.payload().toByteArray());
            // Parts of it are stored, and other releases store their unknown fields, too.
            case AUTH -> changeUsers(AuthCommand.parseFrom(command.payload()));
          };
      revisions.end(revisions.soFar());
      return outcome;
    } catch (InvalidProtocolBufferException e) {
      return new Outcome.Failed(ApiError.MALFORMED);
    }
  }

  /** Returns why a command is refused whatever it asks for; or null. */
  private ApiError refusal(Command command) throws InvalidProtocolBufferException {
    var refusal =
        switch (command.kind()) {
          case AUTH, HOLD, REPLAY, STANDBY, INSTALL -> auth.admin(client);
          case MEMBER, ALARM, TENANT, SKIP_REVISIONS, UNDO_PIN -> null;
          case COMPACT -> journal.roleRefusal();
          default ->
              journal.isCopy() && Alarms.changes(command)
                  ? ApiError.MIGRATING
                  : journal.roleRefusal();
        };
    return refusal == null ? alarms.refusal(command) : refusal;
  }

  private RoleChanges roles() {
    return new RoleChanges(this, journal);
  }

  private static <M extends Message> M parse(Parser<M> parser, Command command)
      throws InvalidProtocolBufferException {
    return Payloads.parse(parser, command.payload());
  }

  /**
   * Returns the refusal of the current request if its client lacks a right. Whatever a node does on
   * its own behalf is never asked for one.
   */
  private ApiError refusal(Function<RequestRights, ApiError> right) {
    return auth.enabled() ? right.apply(new RequestRights(auth, client, leases::areWithin)) : null;
  }

  private Outcome ifPermitted(MessageLite request, Supplier<Outcome> work) {
    var error = refusal(rights -> rights.keys(Description.of(request)));
    return error == null ? work.get() : new Outcome.Failed(error);
  }

  private Outcome put(PutRequest request, Response response) {
    return ifPermitted(request, () -> keyCommands.put(request, response));
  }

  private Outcome timedPut(PutWithTtl request) {
    return request.valid()
        ? ifPermitted(request.put(), () -> keyCommands.put(request))
        : new Outcome.Failed(ApiError.MALFORMED);
  }

  private Outcome delete(DeleteRangeRequest request, Response response) {
    return ifPermitted(request, () -> keyCommands.delete(request, response));
  }

  private Outcome txn(TxnRequest request, Command command, Response response) {
    if (request.getUndo()) {
      revisions.cause(Author.Cause.UNDO);
    }
    return ifPermitted(
        request,
        () -> new Txn(state, revisions, keyCommands, counts, request, command, response).run());
  }

  private Outcome revoke(LeaseRevokeRequest request) {
    var error = refusal(rights -> rights.revoke(request.getID()));
    return error == null ? leaseCommands.revoke(request) : new Outcome.Failed(error);
  }

  private Outcome compact(CompactionRequest request) {
    long revision = request.getRevision();
    if (revision <= state.compact()) {
      return new Outcome.Failed(ApiError.COMPACTED);
    }
    if (revision > state.revision()) {
      return new Outcome.Failed(ApiError.FUTURE_REVISION);
    }
    state.compact(revision);
    journal.add(state.revision(), entry -> entry.setCompactedRevision(revision));
    return new Outcome.Done(
        CompactionResponse.newBuilder().setHeader(header(state.revision())).build());
  }

  private Outcome alarm(AlarmRequest request) {
    var alarm = new Alarm(request.getMemberID(), request.getAlarmValue());
    return switch (request.getAction()) {
      case ACTIVATE -> raise(alarm);
      case DEACTIVATE -> {
        var before = alarms;
        alarms = before.without(alarm);
        yield alarms(alarms == before ? List.of() : List.of(alarm));
      }
      // A server answers GET from its store, without a log entry.
      case GET, UNRECOGNIZED -> alarms(List.of());
    };
  }

  private Outcome raise(Alarm alarm) {
    if (alarm.type() == AlarmType.NONE_VALUE) {
      return alarms(List.of());
    }
    var with = alarms.with(alarm);
    if (with != alarms && alarms.full()) {
      return new Outcome.Failed(ApiError.TOO_MANY_ALARMS);
    }
    alarms = with;
    return alarms(List.of(alarm));
  }

  private Outcome alarms(List<Alarm> said) {
    var response = AlarmResponse.newBuilder().setHeader(header(state.revision()));
    for (var alarm : said) {
      response.addAlarms(alarm.toMember());
    }
    return new Outcome.Done(response.build());
  }

  private Outcome member(byte[] payload) {
    var change = MemberChangeCodec.decode(payload);
    var refusal = CommandCodec.admission(format(change), auth, journal.state());
    if (refusal != null) {
      return new Outcome.Failed(refusal);
    }
    var result = Members.apply(cluster, change);
    if (cluster.id() != result.cluster().id()) {
      roles().recovered(result.cluster().id());
    }
    cluster = result.cluster();
    return result.outcome();
  }

  /** Returns the newest entry format that the member behind a change can apply. */
  private static int format(MemberChange change) {
    return switch (change) {
      case MemberChange.Add add -> add.member().format();
      case MemberChange.Claim claim -> claim.format();
      default -> Feature.NEWEST_COMMAND_VERSION;
    };
  }

  Outcome changeUsers(AuthCommand request) {
    if (journal.roleRefusal() != null) {
      return roles().changeLocalRoot(request);
    }

    var result = AuthChanges.apply(auth, request);
    if (result.state() != auth) {
      journal.add(
          state.revision(), entry -> entry.setUserChange(request.toBuilder().clearClusterSecret()));
    }
    auth = result.state();
    return result.refusal() == null
        ? new Outcome.AuthDone(state.revision())
        : new Outcome.Failed(result.refusal());
  }

  /** The leader counts on its own behalf. */
  private Outcome changeTenants(TenantCommand request) {
    var refusal = request.hasCount() ? null : auth.admin(client);
    if (refusal == null && !request.hasCount()) {
      refusal = journal.roleRefusal();
    }
    if (refusal == null) {
      refusal = tenants.apply(request, journal.state());
    }
    if (refusal != null) {
      return new Outcome.Failed(refusal);
    }
    if (!request.hasCount()) {
      journal.add(state.revision(), entry -> entry.setTenantChange(request));
    }
    return new Outcome.Done(TenantChanged.getDefaultInstance());
  }

  public static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }
}
