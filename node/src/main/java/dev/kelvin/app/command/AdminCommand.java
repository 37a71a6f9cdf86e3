package dev.kelvin.app.command;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import dev.kelvin.admin.AdminService;
import dev.kelvin.app.options.Address;
import dev.kelvin.app.options.LoginOptionParser;
import dev.kelvin.app.options.OptionParser;
import dev.kelvin.app.options.OptionSources;
import dev.kelvin.app.options.ServerOption;
import dev.kelvin.cli.session.TlsOptions;
import dev.kelvin.cli.session.UserOptions;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.commandline.Version;
import dev.kelvin.datadir.Ids;
import dev.kelvin.datadir.MemberFolder;
import dev.kelvin.datadir.OwnerToken;
import dev.kelvin.error.FileErrors;
import dev.kelvin.format.Feature;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerChannels;
import dev.kelvin.peer.PeerClocks;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.proto.care.BootstrapRequest;
import dev.kelvin.proto.care.CareGrpc;
import dev.kelvin.proto.care.CareGrpc.CareBlockingStub;
import dev.kelvin.proto.care.HoldStatus;
import dev.kelvin.proto.care.JoinRequest;
import dev.kelvin.proto.care.LeaveRequest;
import dev.kelvin.proto.care.LogLevelRequest;
import dev.kelvin.proto.care.Member;
import dev.kelvin.proto.care.MembersResponse;
import dev.kelvin.proto.care.PromoteRequest;
import dev.kelvin.proto.care.RecoverRequest;
import dev.kelvin.proto.care.RemoveRequest;
import dev.kelvin.proto.care.ResetRootRequest;
import dev.kelvin.proto.care.SetAsideRequest;
import dev.kelvin.proto.care.SkipRevisionsRequest;
import dev.kelvin.proto.care.State;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.proto.care.TransferRequest;
import dev.kelvin.proto.standby.ClusterRole;
import dev.kelvin.store.snapshot.RevisionBump;
import dev.kelvin.tls.ChannelSecurity;
import dev.kelvin.tls.TlsFailure;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** The command {@code kelvin admin}. It calls the admin service of a node, on the peer port. */
final class AdminCommand {
  private static final Option NODE =
      Option.value("--node", "HOST:PORT", "127.0.0.1:2380", "Peer address of the member.");
  private static final Option BUMP =
      Option.value(
          "--bump-revision",
          "NUMBER",
          "auto",
          "Revisions to skip. auto skips all that the lost members can have used, and keeps the"
              + " history. A number marks all up to there as compacted. 0 skips none.");

  private static final Option DATA_DIR =
      Option.value(
          "--data-dir",
          "DIR",
          "Data directory of the member. Whoever can read it needs no --user.");
  private static final Option TOKEN_FILE =
      Option.value(
          "--peer-token-file",
          "FILE",
          "As for kelvin server, in place of --user. Default: KELVIN_PEER_TOKEN_FILE.");
  private static final Option JSON = Option.flag("--json", "Prints the status as JSON.");
  private static final long DEADLINE_SECONDS = 40;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The subcommands. */
  private enum Task {
    STATUS("", "Shows the status of a member."),
    BOOTSTRAP("", "Bootstraps a cluster from a server that waits."),
    JOIN("HOST:PORT...", "Tells a server that waits to join the cluster of these members."),
    PROMOTE("MEMBER", "Makes a learner a voter. It must have caught up."),
    REMOVE("MEMBER", "Removes a member from the cluster for good."),
    TRANSFER(
        "[MEMBER]", "Transfers leadership to this voter. Default: the one that is best suited."),
    LEAVE("", "Removes the member from its cluster."),
    SET_ASIDE(
        "MEMBER",
        "Renames the data of a removed or damaged member. The server then waits with an empty disk."),
    LOG_LEVEL(
        "[LEVEL]", "Shows or changes the log level of a node: error, warn, info, debug, trace."),
    RESET_ROOT("FILE", "Gives root the password in this file. Needs --data-dir."),
    SKIP_REVISIONS(
        "",
        "Skips the revisions that clients may know, after all disks of the cluster were set back."),
    RECOVER(
        "MEMBER",
        "Continues with this member alone, as a new cluster, after a quorum was lost for good.");

    private final String parameters;
    private final String help;

    Task(String parameters, String help) {
      this.parameters = parameters;
      this.help = help;
    }

    String command() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  static final Command<Action> COMMAND =
      new Command<>(
          List.of("admin"),
          List.of(),
          List.of("Manages a member, or the cluster through it."),
          List.of(),
          Arrays.stream(Task.values()).map(AdminCommand::command).toList(),
          null);

  private final Console console;
  private final PrintWriter out;

  private AdminCommand(Console console) {
    this.console = console;
    out = console.out();
  }

  private static Command<Action> command(Task task) {
    return Command.<Action>of(
            task.command(),
            task.parameters,
            (given, console) -> ParsedCommandLine.exit(new AdminCommand(console).run(task, given)),
            task.help)
        .with(
            switch (task) {
              case STATUS -> new Option[] {NODE, JSON};
              case RECOVER -> new Option[] {NODE, BUMP};
              default -> new Option[] {NODE};
            })
        .with(TlsOptions.ALL.toArray(Option[]::new))
        .with(UserOptions.ALL.toArray(Option[]::new))
        .with(DATA_DIR, TOKEN_FILE);
  }

  /**
   * Runs a subcommand.
   *
   * @return the exit code
   */
  private int run(Task task, Given given) {
    var node = given.text(NODE.name());
    var tls = TlsOptions.read(given, console.environment(), node);
    Address address;
    try {
      address = Address.parse(node);
    } catch (IllegalArgumentException e) {
      throw new UsageException(NODE.name() + ": " + e.getMessage() + ", got \"" + node + "\"");
    }
    var channel =
        NettyChannelBuilder.forTarget(
                new PeerAddress(address.host(), address.port()).target(), ChannelSecurity.of(tls))
            .build();
    try {
      carryOut(
          task,
          given,
          credentials(given)
              .attachTo(CareGrpc.newBlockingStub(channel))
              .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS));
      return 0;
    } catch (StatusRuntimeException e) {
      var status = e.getStatus();
      boolean silent = status.getCode() == Status.Code.UNAVAILABLE && e.getCause() != null;
      if (PeerChannels.isClosedAtOnce(status)) {
        console.say(node + " closed the connection at once: does it need https://?");
      } else if (silent) {
        console.say("no answer from " + node + ": " + reason(e.getCause(), tls.isPresent()));
      } else if (isOtherService(status)) {
        console.say(
            node + " does not know this request: is this the peer port (--listen-peer) of a node?");
      } else {
        console.say(node + " says: " + status.getDescription());
      }
      return 1;
    } finally {
      channel.shutdownNow();
    }
  }

  private PeerCredentials credentials(Given given) {
    var environment = console.environment();
    var shown =
        UserOptions.read(given, environment)
            .map(user -> PeerCredentials.password(user.name(), user.password()))
            .orElse(PeerCredentials.NONE);
    if (given.has(DATA_DIR.name())) {
      return shown.and(
          token(
              MemberFolder.locate(Path.of(given.text(DATA_DIR.name()))).resolve(OwnerToken.FILE)));
    }
    if (given.has(TOKEN_FILE.name())) {
      return shown.and(token(Path.of(given.text(TOKEN_FILE.name()))));
    }
    var variable = ServerOption.PEER_TOKEN_FILE.variable();
    return Stream.of(variable, OptionSources.OPTIONAL + variable)
        .filter(environment::containsKey)
        .map(name -> Path.of(environment.get(name)))
        .filter(Files::isRegularFile)
        .map(AdminCommand::token)
        .reduce(shown, PeerCredentials::and);
  }

  private static PeerCredentials token(Path file) {
    try {
      return PeerCredentials.tokenIn(file);
    } catch (IOException e) {
      throw new UsageException("cannot read " + file + ": " + FileErrors.reason(file, e));
    }
  }

  /** Whether the port has other gRPC services, or speaks HTTP/1.1 with or without TLS. */
  private static boolean isOtherService(Status status) {
    return status.getCode() == Status.Code.UNIMPLEMENTED
        || status.getCause() instanceof Http2Exception
        || String.valueOf(status.getDescription()).startsWith("Failed ALPN negotiation");
  }

  private static String reason(Throwable failure, boolean tls) {
    return tls ? TlsFailure.reason(failure) : failure.getMessage();
  }

  private void carryOut(Task task, Given given, CareBlockingStub node) {
    var parameters = given.parameters();
    switch (task) {
      case STATUS -> {
        var status = node.status(StatusRequest.getDefaultInstance());
        if (given.flag(JSON.name())) {
          out.println(json(status));
        } else {
          show(status);
        }
      }
      case BOOTSTRAP -> {
        var found = status(node);
        // A node that is alone in its cluster has created it already, for example at its start.
        boolean created = found.getMembersCount() == 1;
        var status =
            node.bootstrap(
                BootstrapRequest.newBuilder()
                    .setClusterId(created ? found.getClusterId() : Ids.random())
                    .setIncarnation(found.getIncarnation())
                    .build());
        // The founder counts as a learner until it has applied its first entry.
        while (status.getState() == State.LEARNER) {
          LockSupport.parkNanos(POLL_NANOS);
          status = status(node);
        }
        show(status);
      }
      case JOIN -> show(node.join(JoinRequest.newBuilder().addAllMembers(parameters).build()));
      case PROMOTE ->
          show(node.promote(PromoteRequest.newBuilder().setMemberId(id(parameters)).build()));
      case REMOVE ->
          show(node.remove(RemoveRequest.newBuilder().setMemberId(id(parameters)).build()));
      case TRANSFER -> {
        long to = parameters.isEmpty() ? 0 : id(parameters);
        var now = node.transfer(TransferRequest.newBuilder().setTo(to).build());
        out.printf("leader %016x, term %d%n", now.getLeader(), now.getTerm());
      }
      case LEAVE -> show(node.leave(LeaveRequest.getDefaultInstance()));
      case SET_ASIDE ->
          show(node.setAside(SetAsideRequest.newBuilder().setMemberId(id(parameters)).build()));
      case LOG_LEVEL -> {
        var level = parameters.isEmpty() ? "" : parameters.getFirst();
        out.println(node.logLevel(LogLevelRequest.newBuilder().setLevel(level).build()).getLevel());
      }
      case RESET_ROOT -> {
        var password =
            new OptionSources.Value(parameters.getFirst(), "FILE")
                .parse(file -> LoginOptionParser.passwordIn(Path.of(file)));
        node.resetRoot(ResetRootRequest.newBuilder().setPassword(password).build());
        out.println("Password updated");
      }
      case SKIP_REVISIONS -> {
        long cluster = node.status(StatusRequest.getDefaultInstance()).getClusterId();
        var skip = SkipRevisionsRequest.newBuilder().setClusterId(cluster).build();
        out.printf("the cluster goes on at revision %d%n", node.skipRevisions(skip).getRevision());
      }
      case RECOVER -> show(recover(node, id(parameters), bump(given.text(BUMP.name()))));
    }
  }

  private static StatusResponse status(CareBlockingStub node) {
    var status = node.status(StatusRequest.getDefaultInstance());
    if (status.getBrief()) {
      throw Status.PERMISSION_DENIED.withDescription(AdminService.LOCKED).asRuntimeException();
    }
    return status;
  }

  private StatusResponse recover(CareBlockingStub node, long member, long bump) {
    var found = status(node);
    var request =
        RecoverRequest.newBuilder()
            .setMemberId(member)
            .setClusterId(found.getClusterId())
            .setNewClusterId(Ids.random())
            .setBestOnly(true);
    if (bump != RevisionBump.AUTO) {
      request.setBumpRevision(bump);
    }
    try {
      return node.recover(request.build());
    } catch (StatusRuntimeException e) {
      var code = e.getStatus().getCode();
      if (code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED) {
        console.say("the recovery may have begun; check this node before you recover another one");
      }
      throw e;
    }
  }

  private static long bump(String text) {
    try {
      return OptionParser.bump(text);
    } catch (IllegalArgumentException e) {
      throw new UsageException(BUMP.name() + ": " + e.getMessage() + ", got \"" + text + "\"");
    }
  }

  private static long id(List<String> parameters) {
    try {
      return Long.parseUnsignedLong(parameters.getFirst(), 16);
    } catch (NumberFormatException e) {
      throw new UsageException(
          parameters.getFirst() + " is no member ID; it is up to 16 hex digits, as in the status");
    }
  }

  private void show(StatusResponse status) {
    out.printf("state        %s%n", status.getState());
    out.printf("name         %s%n", status.getName());
    if (status.getBrief()) {
      console.say("the rest needs --user, --cert, --peer-token-file or --data-dir");
      return;
    }
    out.printf("incarnation  %016x%n", status.getIncarnation());
    if (!status.getRestoreRefusal().isEmpty()) {
      out.printf("not founded  %s%n", status.getRestoreRefusal());
    }
    if (!status.getDamage().isEmpty()) {
      out.printf("damage       %s%n", status.getDamage());
    }
    if (!status.getAbstention().isEmpty()) {
      out.printf("abstains     %s%n", status.getAbstention());
    }
    if (!status.getQuorumWait().isEmpty()) {
      out.printf("no quorum    %s%n", status.getQuorumWait());
    }
    status.getOtherHistoriesList().forEach(history -> out.printf("set aside    %s%n", history));
    if (status.getMemberId() != 0) {
      out.printf("member       %016x%n", status.getMemberId());
      out.printf("cluster      %016x%n", status.getClusterId());
    }
    if (status.getStandby().getRole() != ClusterRole.PRIMARY) {
      out.printf("role         %s%n", status.getStandby().getRole());
    }
    for (var member : status.getMembersList()) {
      if (member.getFormat() < Feature.OLDEST_COMMAND_VERSION) {
        out.printf(
            "upgrade      waits for member %016x (%s): start it with this release, or remove it%n",
            member.getId(), member.getName());
      }
    }
    for (long ancestor : status.getAncestorsList()) {
      out.printf("recovered of %016x%n", ancestor);
    }
    if (status.getTerm() != 0) {
      out.printf(
          "leader       %s, term %d%n",
          status.getLeader() == 0 ? "none" : "%016x".formatted(status.getLeader()),
          status.getTerm());
      if (status.getLeader() == status.getMemberId()) {
        out.printf("shortcuts    %s%n", status.getShortcuts() ? "taken" : "not taken");
      }
      out.printf(
          "log          last entry %d of term %d, committed %d, applied %d%n",
          status.getLastIndex(),
          status.getLastTerm(),
          status.getCommitIndex(),
          status.getAppliedIndex());
      out.printf(
          "size         log %d MiB, store %d MiB%n",
          status.getLogSize() >> 20, status.getStoreSize() >> 20);
    }
    out.printf(
        "disk         %d MiB of %d MiB free%s%n",
        status.getDiskFree() >> 20,
        status.getDiskSize() >> 20,
        status.getShortOfSpace() ? ": short of space" : "");
    status
        .getClockOffsetsMillisMap()
        .forEach(
            (member, millis) ->
                out.printf(
                    "clock        of %016x is %s this one%n", member, PeerClocks.describe(millis)));
    for (var alarm : status.getAlarmsList()) {
      out.printf("alarm        %s of %016x%n", alarm.getType(), alarm.getMemberId());
    }
    status.getHoldsList().forEach(this::show);
    if (status.getHoldsSuspended()) {
      out.println("holds        suspended: the store takes half of its quota or of its disk");
    }
    out.printf("version      %s%n", Version.describe(status.getVersion(), status.getCommit()));
    show(status.getMembersList());
  }

  private void show(HoldStatus hold) {
    out.printf(
        "hold         %s at revision %d, behind by %d revisions and %d records, renewed %d s ago%s%n",
        hold.getName(),
        hold.getRevision(),
        hold.getLagRevisions(),
        hold.getLagRecords(),
        hold.getAgeMillis() / 1000,
        hold.getBroken() ? ": broken, this member has removed changes after it" : "");
  }

  private static String json(StatusResponse status) {
    try {
      return JsonFormat.printer().alwaysPrintFieldsWithNoPresence().print(status);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a status has no field of the type Any", e);
    }
  }

  private void show(MembersResponse response) {
    out.printf("cluster      %016x%n", response.getClusterId());
    show(response.getMembersList());
  }

  private void show(List<Member> members) {
    for (var member : members) {
      out.printf(
          "  %016x  %-7s  %-12s  %s%n",
          member.getId(),
          member.getIncarnation() == 0 ? "added" : member.getLearner() ? "learner" : "voter",
          member.getName(),
          String.join(",", member.getPeerUrlsList()));
    }
  }
}
