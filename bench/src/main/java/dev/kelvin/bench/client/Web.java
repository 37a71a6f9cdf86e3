package dev.kelvin.bench.client;

import com.google.common.net.HostAndPort;
import com.google.protobuf.ByteString;
import dev.kelvin.tls.ClientTls;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A connection of HTTP/1.1. It uses Netty, because the JDK's client takes more CPU than a member.
 * An answer must have the status 200, and has one character for each byte.
 */
public final class Web implements KeyValueClient {
  private static final EventLoopGroup LOOPS =
      new NioEventLoopGroup(2, new DefaultThreadFactory("bench-http", true));

  private final String address;
  private final String token;
  private final Channel channel;
  private volatile CompletableFuture<String> answer = new CompletableFuture<>();

  /**
   * @param token that of a user; empty for none
   */
  Web(String address, Optional<ClientTls> tls, String token) {
    this.address = address;
    this.token = token;
    var server = HostAndPort.fromString(address);
    channel =
        new Bootstrap()
            .group(LOOPS)
            .channel(NioSocketChannel.class)
            .handler(new Pipeline(tls))
            .connect(server.getHost(), server.getPort())
            .syncUninterruptibly()
            .channel();
    var security = channel.pipeline().get(SslHandler.class);
    if (security != null) {
      var _ = security.handshakeFuture().syncUninterruptibly();
    }
  }

  public static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /** Reads a path that needs no login. */
  public String probe(String path) {
    return send(HttpMethod.GET, path, "", ByteString.EMPTY);
  }

  /** Calls a method of the JSON gateway, such as {@code kv/put}. */
  public String call(String method, String json) {
    return send(HttpMethod.POST, "/v3/" + method, token, ByteString.copyFromUtf8(json));
  }

  /** Lists keys through the HTTP API. */
  public String list(String query) {
    return rest(HttpMethod.GET, "?" + query, ByteString.EMPTY);
  }

  @Override
  public void get(Keys keys, int number) {
    var value = rest(HttpMethod.GET, "/" + keys.name(number), ByteString.EMPTY);
    Expect.number(value.length(), keys.valueBytes());
  }

  @Override
  public void put(Keys keys, int number) {
    Expect.occurrences(
        rest(HttpMethod.PUT, "/" + keys.name(number), keys.newValue()), "\"revision\"", 1);
  }

  private String rest(HttpMethod method, String path, ByteString body) {
    return send(method, "/v1/kv" + path, token.isEmpty() ? "" : "Bearer " + token, body);
  }

  private String send(HttpMethod method, String path, String authorization, ByteString body) {
    var content = Unpooled.wrappedBuffer(body.toByteArray());
    var request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, method, path, content);
    request.headers().set(HttpHeaderNames.HOST, address);
    request.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, body.size());
    if (!authorization.isEmpty()) {
      request.headers().set(HttpHeaderNames.AUTHORIZATION, authorization);
    }
    answer = new CompletableFuture<>();
    var _ = channel.writeAndFlush(request, channel.voidPromise());
    return answer.join();
  }

  @Override
  public void close() {
    var _ = channel.close();
  }

  private final class Pipeline extends ChannelInitializer<Channel> {
    private final Optional<ClientTls> tls;

    Pipeline(Optional<ClientTls> tls) {
      this.tls = tls;
    }

    @Override
    protected void initChannel(Channel opened) {
      if (tls.isPresent()) {
        var engine = tls.get().context().createSSLEngine();
        engine.setUseClientMode(true);
        opened.pipeline().addLast(new SslHandler(engine));
      }
      var wholeChunks = new HttpDecoderConfig().setMaxChunkSize(Integer.MAX_VALUE);
      var aggregator = new HttpObjectAggregator(Integer.MAX_VALUE);
      aggregator.setMaxCumulationBufferComponents(Integer.MAX_VALUE);
      opened
          .pipeline()
          .addLast(new HttpClientCodec(wholeChunks, false, false), aggregator, new Answers());
    }
  }

  private final class Answers extends SimpleChannelInboundHandler<FullHttpResponse> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
      var body = response.content().toString(StandardCharsets.ISO_8859_1);
      if (response.status().equals(HttpResponseStatus.OK)) {
        answer.complete(body);
      } else {
        answer.completeExceptionally(Expect.wrong(response.status() + ": " + Expect.start(body)));
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      answer.completeExceptionally(cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      answer.completeExceptionally(Expect.wrong(address + " hung up"));
    }
  }
}
