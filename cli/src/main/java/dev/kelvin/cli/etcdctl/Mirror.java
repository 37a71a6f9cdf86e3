package dev.kelvin.cli.etcdctl;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.keys.Watching;
import dev.kelvin.cli.session.Action;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Client;
import dev.kelvin.client.Method;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The command {@code make-mirror} of etcdctl. It copies the keys of one revision, and then each
 * later revision as a transaction. As with etcd, the copies have no leases.
 */
@NullMarked
final class Mirror {
  /** Repeatable, because nobody else writes to a mirror. */
  private static final Method<TxnRequest, TxnResponse> WRITE =
      new Method<>("KV/Txn", TxnResponse.parser(), true, true);

  private static final int PAGE_KEYS = 100;

  /** A transaction ends before it exceeds what a cluster takes by default. */
  private static final int BATCH_BYTES = 1 << 20;

  private static final int REPORT_SECONDS = 30;
  private static final String DEST = "--dest-";

  /** Each is the option of all commands without {@link #DEST}. */
  private static final List<Option> DESTINATION =
      List.of(
          Option.value("--dest-cacert", "FILE", "CAs of the destination, in PEM."),
          Option.value("--dest-cert", "FILE", "Certificate to show to the destination, in PEM."),
          Option.value("--dest-key", "FILE", "Private key of --dest-cert, in PEM."),
          Option.flag("--dest-insecure-transport", "With =false, the destination has TLS."),
          Option.value("--dest-user", "NAME[:PASSWORD]", "User to log in as at the destination."),
          Option.value("--dest-password", "PASSWORD", "Password of --dest-user."));

  static final Command<Action> COMMAND =
      Command.<Action>of(
              "make-mirror",
              "DESTINATION",
              Mirror::run,
              "Copies keys and their changes to another cluster, until Ctrl-C.",
              "Every 30 s, it shows the number of changes so far.")
          .with(
              Option.value("--prefix", "PREFIX", "The keys to copy. Default: all."),
              Option.value("--dest-prefix", "PREFIX", "Replaces --prefix in the copies."),
              Option.flag("--no-dest-prefix", "Leaves --prefix out of the copies."),
              Option.value("--rev", "REVISION", "Copies only the changes from this revision on."),
              Option.value(
                  "--max-txn-ops", "NUMBER", "128", "The most changes in one transaction."))
          .with(DESTINATION.toArray(Option[]::new));

  private final Session target;
  private final ByteString prefix;
  private final ByteString newPrefix;
  private final int maxOperations;
  private final List<RequestOp> batch = new ArrayList<>();
  private final AtomicLong copied = new AtomicLong();
  private int batchBytes;

  private Mirror(Given given, Session target) {
    this.target = target;
    prefix = ByteString.copyFrom(given.bytes("--prefix"));
    var replacement = ByteString.copyFrom(given.bytes("--dest-prefix"));
    if (given.flag("--no-dest-prefix") && !replacement.isEmpty()) {
      throw new UsageException("--dest-prefix and --no-dest-prefix contradict each other");
    }
    newPrefix = replacement.isEmpty() && !given.flag("--no-dest-prefix") ? prefix : replacement;
    maxOperations = Math.max(1, given.integer("--max-txn-ops"));
  }

  private static int run(Given given, Session session) throws IOException {
    try (var target = session.withoutVariables();
        var timer = Executors.newSingleThreadScheduledExecutor()) {
      target.configure(ofDestination(given, session), true);
      var mirror = new Mirror(given, target);
      var _ =
          timer.scheduleAtFixedRate(
              () -> mirror.report(session), REPORT_SECONDS, REPORT_SECONDS, TimeUnit.SECONDS);
      var range = Keys.Range.ofPrefix(mirror.prefix);
      long from = given.number("--rev");
      if (from <= 1) {
        from = 1 + mirror.copy(range, session.client());
      }
      return new Watching(range, from, false, session.client(), session, mirror::follow).run();
    }
  }

  private static Given ofDestination(Given given, Session session) {
    var words =
        Stream.concat(
            Stream.of(
                "--endpoints=" + given.parameter(0),
                "--timeout=" + session.timeout().toNanos() + "ns"),
            DESTINATION.stream()
                .map(Option::name)
                .filter(given::has)
                .map(name -> name.replace(DEST, "--") + "=" + given.text(name)));
    return Given.parse(
        Command.of("", "", List.of(), ""),
        EtcdctlOptions.ALL,
        words.toList(),
        StandardCharsets.UTF_8);
  }

  private void report(Session session) {
    try {
      session.println(copied.toString());
      session.out().flush();
    } catch (IOException e) {
      session.say("cannot show the progress: " + e.getMessage());
    }
  }

  /** Copies the keys of the current revision, and returns that. */
  private long copy(Keys.Range range, Client source) {
    var request =
        RangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end()).setLimit(PAGE_KEYS);
    while (true) {
      var page = source.call(Method.RANGE, request.build());
      if (request.getRevision() == 0) {
        request.setRevision(page.getHeader().getRevision());
      }
      page.getKvsList().forEach(kv -> add(kv, Event.EventType.PUT));
      flush();
      if (!page.getMore()) {
        return request.getRevision();
      }
      request.setKey(page.getKvsList().getLast().getKey().concat(Keys.ZERO));
    }
  }

  private void follow(WatchResponse response) {
    long revision = 0;
    for (var event : response.getEventsList()) {
      if (event.getKv().getModRevision() != revision) {
        revision = event.getKv().getModRevision();
        flush();
      }
      add(event.getKv(), event.getType());
    }
    flush();
  }

  private void add(KeyValue kv, Event.EventType type) {
    var key = newPrefix.concat(kv.getKey().substring(prefix.size()));
    var operation = RequestOp.newBuilder();
    if (type == Event.EventType.DELETE) {
      operation.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key));
    } else {
      operation.setRequestPut(PutRequest.newBuilder().setKey(key).setValue(kv.getValue()));
    }
    int bytes = key.size() + kv.getValue().size();
    if (batch.size() == maxOperations || batchBytes + bytes > BATCH_BYTES) {
      flush();
    }
    batch.add(operation.build());
    batchBytes += bytes;
  }

  private void flush() {
    if (batch.isEmpty()) {
      return;
    }
    var txn = TxnRequest.newBuilder().addAllSuccess(batch).build();
    while (!write(txn)) {
      target.pause();
    }
    copied.addAndGet(batch.size());
    batch.clear();
    batchBytes = 0;
  }

  /** Returns false while the destination is away. */
  private boolean write(TxnRequest txn) {
    try {
      target.client().call(WRITE, txn);
      return true;
    } catch (ServerException e) {
      throw new FailedException(Exit.FAILURE, "the destination says: " + e.getMessage());
    } catch (NoEndpointException e) {
      target.say("the destination: " + e.getMessage() + "; trying on");
      return false;
    }
  }
}
