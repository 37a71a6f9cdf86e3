import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Hands a job to one of two workers, with a transaction, a lease and a watch. */
public class Example {
  private static final ByteSequence KEY = bytes("jobs/java");

  public static void main(String[] args) throws Exception {
    if (args.length != 1) {
      throw new IllegalArgumentException("give the URL of a node, such as http://127.0.0.1:2379");
    }
    try (var client = Client.builder().endpoints(args).build()) {
      var kv = client.getKVClient();
      kv.put(KEY, bytes("waiting")).get(1, MINUTES);
      var job = kv.get(KEY).get(1, MINUTES).getKvs().get(0);
      System.out.println("the job is " + job.getValue());

      // The comparison and the write are one step, so only one worker gets the job.
      var waiting = new Cmp(KEY, Cmp.Op.EQUAL, CmpTarget.value(bytes("waiting")));
      for (var worker : List.of("ann", "bob")) {
        var claim = kv.txn().If(waiting).Then(Op.put(KEY, bytes(worker), PutOption.DEFAULT));
        if (claim.commit().get(1, MINUTES).isSucceeded()) {
          System.out.println(worker + " has the job");
        }
      }

      // The key ends with its lease, after 60 s.
      long lease = client.getLeaseClient().grant(60).get(1, MINUTES).getID();
      kv.put(KEY, bytes("done"), PutOption.builder().withLeaseId(lease).build()).get(1, MINUTES);

      // A watch can begin in the past, so it misses no change since the read.
      var sinceRead = WatchOption.builder().withRevision(job.getModRevision() + 1).build();
      var done = new CompletableFuture<Void>();
      var listener =
          Watch.listener(
              response -> {
                for (var event : response.getEvents()) {
                  var value = event.getKeyValue().getValue();
                  System.out.println("changed to " + value);
                  if (value.equals(bytes("done"))) {
                    done.complete(null);
                  }
                }
              },
              done::completeExceptionally);
      try (var watch = client.getWatchClient().watch(KEY, sinceRead, listener)) {
        done.get(1, MINUTES);
      }
    }
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
