package dev.kelvin.cli.etcdctl;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.session.Action;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Exchange;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.proto.v3electionpb.LeaderRequest;
import dev.kelvin.proto.v3electionpb.LeaderResponse;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The command {@code elect} of etcdctl. */
@NullMarked
final class Elect {
  private static final Method<LeaderRequest, LeaderResponse> OBSERVE =
      new Method<>("/v3electionpb.Election/Observe", LeaderResponse.parser(), true, true);

  private static final Option LISTEN =
      Option.flag("--listen", "Shows each leader, and does not campaign.").or("-l");

  static final Command<Action> COMMAND =
      Command.<Action>of(
              "elect", "NAME [PROPOSAL]", Elect::run, "Campaigns, and leads until Ctrl-C.")
          .with(LISTEN);

  private Elect() {}

  private static int run(Given given, Session session) throws IOException {
    var name = ByteString.copyFrom(given.bytes(0));
    boolean proposes = given.parameters().size() > 1;
    if (proposes == given.flag(LISTEN.name())) {
      throw new UsageException("elect needs either PROPOSAL or --listen");
    }
    return proposes
        ? Locking.lead(name, ByteString.copyFrom(given.bytes(1)), session)
        : observe(LeaderRequest.newBuilder().setName(name).build(), session);
  }

  /** Continues at another node if its own fails, and shows no leader twice. */
  private static int observe(LeaderRequest request, Session session) throws IOException {
    var shown = KeyValue.getDefaultInstance();
    while (true) {
      try (var exchange = session.client().open(OBSERVE, request, true)) {
        for (var leader = next(exchange, session);
            leader.isPresent();
            leader = next(exchange, session)) {
          if (leader.get().getKv().getModRevision() > shown.getModRevision()) {
            shown = leader.get().getKv();
            var keys = RangeResponse.newBuilder().setHeader(leader.get().getHeader()).addKvs(shown);
            Keys.show(keys.build(), true, true, session);
            session.out().flush();
          }
        }
      }
      session.client().moveOn();
      session.pause();
    }
  }

  private static Optional<LeaderResponse> next(
      Exchange<LeaderRequest, LeaderResponse> exchange, Session session) {
    try {
      return Optional.ofNullable(exchange.next());
    } catch (IOException e) {
      session.say(exchange.endpoint() + " " + e.getMessage() + ", going on");
    } catch (ServerException e) {
      if (e.code() != ServerException.UNAVAILABLE) {
        throw e;
      }
    }
    return Optional.empty();
  }
}
