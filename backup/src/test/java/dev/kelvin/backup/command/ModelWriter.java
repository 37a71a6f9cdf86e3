package dev.kelvin.backup.command;

import com.google.protobuf.ByteString;
import dev.kelvin.backup.command.EventModel.Event;
import dev.kelvin.backup.command.EventModel.Keys;
import dev.kelvin.client.Client;
import dev.kelvin.client.Method;
import dev.kelvin.client.UnknownOutcomeException;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Writes to a cluster and to its model, on one thread. Each write also changes a key of the writer.
 * So it can be repeated after a lost answer, and takes effect once. Any refusal is an exception.
 */
@NullMarked
final class ModelWriter {
  private static final int ATTEMPTS = 10;

  private final Client client;
  private final String ownKey;
  private final EventModel model;
  private final Random random;

  ModelWriter(Client client, String ownKey, EventModel model, long seed) {
    this.client = client;
    this.ownKey = ownKey;
    this.model = model;
    random = new Random(seed);
  }

  static <A> A repeat(Supplier<A> call) {
    for (int attempt = 1; ; attempt++) {
      try {
        return call.get();
      } catch (UnknownOutcomeException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** Returns the revision, as the other writes do. */
  long put(String key, int valueBytes) {
    return write(List.of(putOf(key, valueBytes)));
  }

  void putAll(String format, int count, int valueBytes) {
    var ops = new ArrayList<RequestOp>();
    for (int i = 0; i < count; i++) {
      ops.add(putOf(format.formatted(i), valueBytes));
      if (i == count - 1 || ops.size() == Math.clamp(500_000 / valueBytes, 1, 120)) {
        write(ops);
        ops.clear();
      }
    }
  }

  long delete(Keys keys) {
    var request = Nodes.deleteRequest(keys.from(), keys.end());
    return write(List.of(RequestOp.newBuilder().setRequestDeleteRange(request).build()));
  }

  /** Puts or deletes one of some keys in a folder. */
  void changeOne(String folder, int keys) {
    var key = folder + "/" + random.nextInt(keys);
    var _ = random.nextInt(4) == 0 ? delete(new Keys(key, "")) : put(key, random.nextInt(200));
  }

  /** Reads the keys at the member that answers, some at a time. */
  List<Event> list(Keys keys) {
    var found = new ArrayList<Event>();
    var request = Nodes.rangeRequest(keys.from(), keys.end()).setLimit(100);
    while (true) {
      var page = client.call(Method.LOCAL_RANGE, request.setSerializable(ownKey.isEmpty()).build());
      page.getKvsList().forEach(kv -> found.add(Event.of(kv)));
      if (!page.getMore()) {
        return found;
      }
      request.setKey(ByteString.copyFromUtf8(found.getLast().key() + "\0"));
    }
  }

  private RequestOp putOf(String key, int valueBytes) {
    var value = new byte[valueBytes];
    random.nextBytes(value);
    return RequestOp.newBuilder()
        .setRequestPut(Nodes.putRequest(key, "").setValue(ByteString.copyFrom(value)))
        .build();
  }

  private long write(List<RequestOp> ops) {
    var txn = TxnRequest.newBuilder().addAllSuccess(ops).addSuccess(putOf(ownKey, 0));
    txn.addCompareBuilder()
        .setKey(ByteString.copyFromUtf8(ownKey))
        .setTarget(Compare.CompareTarget.MOD)
        .setModRevision(model.live(new Keys(ownKey, "")).stream().mapToLong(Event::revision).sum());
    txn.addFailureBuilder().setRequestRange(Nodes.rangeRequest(ownKey, ""));
    var response = repeat(() -> client.call(Method.TXN, txn.build()));
    long revision =
        response.getSucceeded()
            ? response.getHeader().getRevision()
            : response.getResponses(0).getResponseRange().getKvs(0).getModRevision();
    model.add(revision, txn.getSuccessList());
    return revision;
  }
}
