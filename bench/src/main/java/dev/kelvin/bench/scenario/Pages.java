package dev.kelvin.bench.scenario;

import com.google.protobuf.ByteString;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.Template;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import io.grpc.Channel;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Lists keys in pages, as Kubernetes does. All pages have the revision of the first one, and each
 * page contains the number of keys that remain.
 */
public final class Pages {
  /** The number of keys in a page. */
  static final int KEYS = 500;

  /** The target for pages among a million keys: at most this multiple of etcd's time. */
  static final double TARGET = 0.1;

  /** The number of keys in a short list. */
  static final int FEW_KEYS = 10_000;

  /** The rate at which others write while a list is read. */
  public static final int PUTS_PER_SECOND = 500;

  private static final int ROUNDS = 5;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private Pages() {}

  /**
   * Reads the first pages of a range, which must have as many.
   *
   * @param from the first key of the range
   * @param to the end of the range, exclusive
   * @param revision 0 for the current one
   */
  static void read(
      Channel channel,
      ByteString from,
      ByteString to,
      long revision,
      int pages,
      Consumer<RangeResponse> each) {
    var kv = KVGrpc.newBlockingStub(channel);
    var request =
        RangeRequest.newBuilder().setKey(from).setRangeEnd(to).setRevision(revision).setLimit(KEYS);
    for (int i = 0; i < pages; i++) {
      var page = kv.range(request.build());
      each.accept(page);
      request.setKey(page.getKvs(page.getKvsCount() - 1).getKey().concat(ZERO));
      if (request.getRevision() == 0) {
        request.setRevision(page.getHeader().getRevision());
      }
    }
  }

  /**
   * Returns the time of a page in a list of the first {@code keys} keys of a load, in milliseconds.
   * It is the median of some rounds, because the first one is slower: it finds nothing in memory.
   *
   * @param behind how many revisions the list is older than the current one
   */
  static double millis(LocalCluster cluster, int keyLength, int keys, int behind) {
    var from = ByteString.copyFrom(Template.key(0, keyLength));
    var to = ByteString.copyFrom(Template.key(keys, keyLength));
    long now = cluster.nodes.getFirst().status().getHeader().getRevision();
    long revision = behind == 0 ? 0 : now - behind;
    int pages = FEW_KEYS / KEYS;
    try (var connections = cluster.connect(1)) {
      return Rounds.median(
          IntStream.range(0, ROUNDS)
              .mapToDouble(
                  _ -> {
                    long begin = System.nanoTime();
                    read(connections.get(0), from, to, revision, pages, _ -> {});
                    return (System.nanoTime() - begin) / 1e6 / pages;
                  })
              .toArray());
    }
  }
}
