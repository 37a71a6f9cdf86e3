package dev.kelvin.server.etcd.wire;

import com.google.common.net.HostAndPort;
import dev.kelvin.login.Caller;
import dev.kelvin.trace.Trace;
import dev.kelvin.transport.ClientAddresses;
import dev.kelvin.transport.CommonName;
import io.grpc.Metadata;
import io.netty.channel.Channel;
import io.netty.channel.local.LocalChannel;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;

/**
 * Finds out who the client of a call says it is. As in etcd, this is in the metadata {@code token}
 * or {@code authorization}, or else in the client's certificate.
 */
public final class Callers {
  private static final AsciiString TOKEN = AsciiString.cached("token");
  private static final AsciiString AUTHORIZATION = AsciiString.cached("authorization");
  private static final Metadata.Key<String> TOKEN_KEY = key(TOKEN);
  private static final Metadata.Key<String> AUTHORIZATION_KEY = key(AUTHORIZATION);
  private static final AsciiString GATEWAY_CLIENT =
      AsciiString.cached(ClientAddresses.GATEWAY_HEADER);
  private static final Metadata.Key<String> GATEWAY_CLIENT_KEY = key(GATEWAY_CLIENT);
  private static final String BEARER = "Bearer ";

  /** A stream keeps its token, and a client can open very many streams. */
  private static final int MAX_TOKEN_CHARS = 8 << 10;

  private static final Caller INVALID = new Caller.Token("");

  private Callers() {}

  private static Metadata.Key<String> key(AsciiString name) {
    return Metadata.Key.of(name.toString(), Metadata.ASCII_STRING_MARSHALLER);
  }

  /** Returns null if the client sends no token. As in etcd, the first of several counts. */
  static Caller withToken(Metadata headers) {
    var token = first(headers, TOKEN_KEY);
    return withToken(token == null ? first(headers, AUTHORIZATION_KEY) : token);
  }

  private static String first(Metadata headers, Metadata.Key<String> key) {
    var values = headers.getAll(key);
    return values == null ? null : values.iterator().next();
  }

  /** As {@link #withToken(Metadata)}. */
  static Caller withToken(Http2Headers headers) {
    var token = headers.get(TOKEN);
    return withToken(token == null ? headers.get(AUTHORIZATION) : token);
  }

  private static Caller withToken(CharSequence text) {
    if (text == null) {
      return null;
    }
    if (text.length() > MAX_TOKEN_CHARS) {
      return INVALID;
    }
    var token = text.toString();
    return new Caller.Token(token.startsWith(BEARER) ? token.substring(BEARER.length()) : token);
  }

  /** Returns the client that a connection belongs to. */
  private static Caller withCertificate(Channel connection) {
    return Caller.named(CommonName.of(connection));
  }

  /**
   * Returns the client of a call.
   *
   * @param withToken null if the client sends no token
   */
  static Caller of(Caller withToken, Channel connection, Trace trace) {
    return (withToken == null ? withCertificate(connection) : withToken).from(trace.host());
  }

  /** Returns the client of a call of the JSON gateway. Its certificate does not count. */
  static Caller ofGateway(String token, Trace trace) {
    return (token == null ? Caller.NOBODY : withToken(token)).from(trace.host());
  }

  /** Returns the client of a call that has no trace yet. */
  static Caller of(Http2Headers headers, Channel connection) {
    return of(withToken(headers), connection, trace(connection, "", headers));
  }

  /**
   * Begins the trace of a call.
   *
   * @param gatewayClient the metadata {@link ClientAddresses#GATEWAY_HEADER}, or null
   */
  private static Trace trace(Channel connection, String call, CharSequence gatewayClient) {
    return gatewayClient != null && connection instanceof LocalChannel
        ? new Trace("gateway", HostAndPort.fromString(gatewayClient.toString()), call)
        : new Trace("grpc", ClientAddresses.of(connection), call);
  }

  /** As {@link #trace(Channel, String, CharSequence)}. */
  static Trace trace(Channel connection, String call, Http2Headers headers) {
    return trace(
        connection, call, connection instanceof LocalChannel ? headers.get(GATEWAY_CLIENT) : null);
  }

  /** As {@link #trace(Channel, String, CharSequence)}. */
  static Trace trace(Channel connection, String call, Metadata headers) {
    return trace(connection, call, headers.get(GATEWAY_CLIENT_KEY));
  }

  /** Returns the client of a call that grpc-java is starting on this thread. */
  public static Caller current(Metadata headers) {
    var stream = GrpcStream.current();
    return of(withToken(headers), stream.channel(), stream.trace());
  }
}
