package dev.kelvin.testing;

import dev.kelvin.checker.client.TokenHeader;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A client with one stream, which keeps the answers.
 *
 * @param <A> type of the answers
 */
public abstract class StreamClient<A> implements StreamObserver<A>, AutoCloseable {
  public final BlockingQueue<A> answers = new LinkedBlockingQueue<>();

  /** How the stream ended; null while it has not. */
  public volatile Status end;

  private final ManagedChannel connection;

  /** Sends the headers that the client wants with every call. */
  protected final Channel channel;

  /**
   * @param address HOST:PORT of a node's client port
   */
  protected StreamClient(String address, boolean needsLeader) {
    this(address, needsLeader, "");
  }

  protected StreamClient(String address, boolean needsLeader, String token) {
    connection = NettyChannelBuilder.forTarget(address).usePlaintext().build();
    var headers = new Metadata();
    if (needsLeader) {
      headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    }
    channel =
        ClientInterceptors.intercept(
            connection,
            MetadataUtils.newAttachHeadersInterceptor(headers),
            TokenHeader.with(token));
  }

  @Override
  public void onNext(A answer) {
    answers.add(answer);
  }

  @Override
  public void onError(Throwable t) {
    end = Status.fromThrowable(t);
  }

  @Override
  public void onCompleted() {
    end = Status.OK;
  }

  @Override
  public void close() {
    connection.shutdownNow();
  }
}
