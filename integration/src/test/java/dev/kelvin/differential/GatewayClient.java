package dev.kelvin.differential;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import jakarta.json.Json;
import jakarta.json.JsonException;
import jakarta.json.JsonObject;
import jakarta.json.JsonReaderFactory;
import java.io.ByteArrayOutputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;

/**
 * A client of one server's JSON gateway. It takes only answers of one form: each message must be
 * written as {@link #PRINTER} writes it. So if two servers send equal messages, they send the same
 * JSON.
 */
final class GatewayClient {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

  private static final JsonReaderFactory READERS = Json.createReaderFactory(Map.of());

  /** An error, and the status of HTTP that it came with. */
  static final class HttpError extends StatusRuntimeException {
    final int http;

    HttpError(Status status, int http) {
      super(status);
      this.http = http;
    }
  }

  private final String address;

  /**
   * @param address HOST:PORT
   */
  GatewayClient(String address) {
    this.address = address;
  }

  /**
   * Begins a call. Who wants no more answers cancels it.
   *
   * @param token empty for none
   */
  Future<?> begin(
      Rpc rpc,
      String path,
      String token,
      List<? extends Message> requests,
      StreamObserver<Message> answers) {
    var post =
        HttpRequest.newBuilder(URI.create("http://" + address + path))
            .POST(BodyPublishers.ofString(write(requests)));
    if (!token.isEmpty()) {
      post.header("Authorization", token);
    }
    var lines = new Lines(rpc, answers);
    var exchange =
        HTTP.sendAsync(
            post.build(),
            head -> {
              lines.http = head.statusCode();
              return BodySubscribers.fromSubscriber(lines);
            });
    exchange.whenComplete((_, error) -> lines.end(error));
    return exchange;
  }

  private static String write(List<? extends Message> requests) {
    var text = new StringBuilder();
    try {
      for (var request : requests) {
        text.append(PRINTER.print(request));
      }
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  /** Without spaces, which etcd's library adds by chance, and with the same escapes everywhere. */
  private static JsonObject read(String text) {
    try (var reader = READERS.createReader(new StringReader(text))) {
      return reader.readObject();
    }
  }

  /**
   * One message a line. The JDK's subscriber for lines takes quadratic time, and etcd sends lines
   * of several megabytes.
   */
  private static final class Lines implements Flow.Subscriber<List<ByteBuffer>> {
    private final ByteArrayOutputStream unfinished = new ByteArrayOutputStream();
    private final Rpc rpc;
    private final StreamObserver<Message> answers;
    private int http;
    private StatusRuntimeException failure;

    Lines(Rpc rpc, StreamObserver<Message> answers) {
      this.rpc = rpc;
      this.answers = answers;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
      for (var buffer : buffers) {
        while (buffer.hasRemaining()) {
          byte next = buffer.get();
          if (next == '\n') {
            endLine();
          } else {
            unfinished.write(next);
          }
        }
      }
    }

    private void endLine() {
      var line = unfinished.toString(StandardCharsets.UTF_8);
      unfinished.reset();
      try {
        var json = read(line);
        boolean stream = !rpc.method.getType().serverSendsOneMessage();
        if (stream && json.get("result") instanceof JsonObject result) {
          answers.onNext(message(result));
        } else if (!stream && http == 200) {
          answers.onNext(message(json));
        } else {
          // Told when the response has ended, so that the connection can be used again.
          failure = error(json.get("error") instanceof JsonObject inner ? inner : json);
        }
      } catch (InvalidProtocolBufferException | JsonException e) {
        failure = Status.INTERNAL.withDescription(e.getMessage()).asRuntimeException();
        answers.onError(failure);
      }
    }

    private Message message(JsonObject json) throws InvalidProtocolBufferException {
      var message = rpc.response.newBuilderForType();
      JsonFormat.parser().merge(json.toString(), message);
      var expected = read(PRINTER.print(message)).toString();
      if (!expected.equals(json.toString())) {
        throw new InvalidProtocolBufferException("%s instead of %s".formatted(json, expected));
      }
      return message.build();
    }

    private HttpError error(JsonObject json) throws InvalidProtocolBufferException {
      var names = new ArrayList<>(json.keySet());
      names.removeAll(Deliberate.OLD_ERROR_FIELDS);
      if (!names.equals(List.of("code", "message"))) {
        throw new InvalidProtocolBufferException("no error has this form: " + json);
      }
      var status = Status.fromCodeValue(json.getInt("code"));
      return new HttpError(status.withDescription(json.getString("message")), http);
    }

    /** Called when the exchange has ended, after all lines. */
    void end(Throwable error) {
      if (failure != null) {
        answers.onError(failure);
      } else if (error != null) {
        answers.onError(error);
      } else {
        answers.onCompleted();
      }
    }

    @Override
    public void onError(Throwable error) {
      // The exchange ends with the same error.
    }

    @Override
    public void onComplete() {
      if (unfinished.size() > 0) {
        endLine();
      }
    }
  }
}
