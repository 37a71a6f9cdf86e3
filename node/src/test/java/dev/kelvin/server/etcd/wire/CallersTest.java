package dev.kelvin.server.etcd.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.login.Caller;
import io.grpc.Metadata;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import org.junit.jupiter.api.Test;

class CallersTest {
  /** A Go client sends two if its program adds one to those of the credentials. */
  @Test
  void theFirstOfSeveralTokensCountsForShortAndLongRequests() {
    var key = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    var metadata = new Metadata();
    metadata.put(key, "one");
    metadata.put(key, "two");
    assertEquals(new Caller.Token("one"), Callers.withToken(metadata));
    var headers = new DefaultHttp2Headers().add("token", "one").add("token", "two");
    assertEquals(new Caller.Token("one"), Callers.withToken(headers));
  }

  @Test
  void aStreamKeepsNoLongTextOfItsClient() {
    var headers = new DefaultHttp2Headers().add("authorization", "x".repeat(8193));
    assertEquals(new Caller.Token(""), Callers.withToken(headers));
  }
}
