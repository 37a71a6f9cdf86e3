package dev.kelvin.peer;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What a call to a peer port shows in its metadata {@code authorization}. */
@NullMarked
public final class PeerCredentials {
  public static final PeerCredentials NONE = new PeerCredentials(List.of());

  /** The credentials of the call that a service is starting. */
  public static final Context.Key<PeerCredentials> OF_CALL =
      Context.keyWithDefault("credentials", NONE);

  /** Whether that call has shown what it needs. Joins and questions for the status pass without. */
  public static final Context.Key<Boolean> VOUCHED = Context.keyWithDefault("vouched", false);

  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final String BASIC = "Basic ";

  private final List<String> values;

  private PeerCredentials(List<String> values) {
    this.values = values;
  }

  public static PeerCredentials in(Metadata headers) {
    var values = new ArrayList<String>();
    Optional.ofNullable(headers.getAll(HEADER)).ifPresent(all -> all.forEach(values::add));
    return new PeerCredentials(values);
  }

  public static PeerCredentials password(String user, String password) {
    return of(BASIC, (user + ":" + password).getBytes(StandardCharsets.UTF_8));
  }

  public static PeerCredentials token(String token) {
    return of("Bearer ", token.getBytes(StandardCharsets.UTF_8));
  }

  /** Reads a token. A file without one gives {@link #NONE}. */
  public static PeerCredentials tokenIn(Path file) throws IOException {
    var token = Files.readString(file).replace("\uFEFF", "").strip();
    return token.isEmpty() ? NONE : token(token);
  }

  /** Shows that the caller knows the cluster's secret, and does not reveal it. */
  public static PeerCredentials member(ByteString secret) {
    try {
      return of("Member ", MessageDigest.getInstance("SHA-256").digest(secret.toByteArray()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /** As {@link #member}, for the frequent questions, which may go to a member's old address. */
  public static PeerCredentials observer(ByteString secret) {
    return of("Observer ", MemberProofs.hmac(secret.toByteArray(), "observer").toByteArray());
  }

  private static PeerCredentials of(String scheme, byte[] value) {
    return new PeerCredentials(List.of(scheme + Base64.getEncoder().encodeToString(value)));
  }

  public PeerCredentials and(PeerCredentials more) {
    return new PeerCredentials(Stream.concat(values.stream(), more.values.stream()).toList());
  }

  /** Whether one of these is among the expected ones. */
  public boolean match(PeerCredentials expected) {
    return values.stream()
        .anyMatch(
            shown ->
                expected.values.stream()
                    .anyMatch(
                        value ->
                            MessageDigest.isEqual(
                                value.getBytes(StandardCharsets.US_ASCII),
                                shown.getBytes(StandardCharsets.US_ASCII))));
  }

  /** Whether the first name and password pass a check. */
  public boolean hasPassword(BiPredicate<String, String> check) {
    return login().filter(login -> check.test(login[0], login[1])).isPresent();
  }

  /** The name beside the first password, which is not checked. */
  public Optional<String> user() {
    return login().map(login -> login[0]);
  }

  private Optional<String[]> login() {
    var basic = values.stream().filter(value -> value.startsWith(BASIC)).findFirst().orElse(BASIC);
    String text;
    try {
      text =
          new String(
              Base64.getDecoder().decode(basic.substring(BASIC.length())), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
    return text.indexOf(':') > 0 ? Optional.of(text.split(":", 2)) : Optional.empty();
  }

  /** Returns a stub whose calls show these credentials. */
  public <S extends AbstractStub<S>> S attachTo(S stub) {
    var headers = new Metadata();
    values.forEach(value -> headers.put(HEADER, value));
    return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }
}
