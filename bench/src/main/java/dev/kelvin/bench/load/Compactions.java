package dev.kelvin.bench.load;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import io.grpc.Channel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Compacts as an API server does: each time up to the revision of the time before. */
@NullMarked
public final class Compactions {
  public static final Duration INTERVAL = Duration.ofSeconds(30);

  private final Channel channel;
  private long revision;
  private long compactedRevision;

  public Compactions(Channel channel) {
    this.channel = channel;
  }

  public void next() {
    var kv =
        KVGrpc.newBlockingStub(channel).withDeadlineAfter(INTERVAL.toSeconds(), TimeUnit.SECONDS);
    if (revision > compactedRevision) {
      kv.compact(CompactionRequest.newBuilder().setRevision(revision).build());
      compactedRevision = revision;
    }
    var anyKey = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("compact_rev_key"));
    revision = kv.range(anyKey.build()).getHeader().getRevision();
  }
}
