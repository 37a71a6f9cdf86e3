package dev.kelvin.cli.session;

import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.tls.ClientTls;
import dev.kelvin.tls.Credential;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The options for connections with TLS. They have the names of etcdctl. */
public final class TlsOptions {
  private static final Option CACERT =
      Option.value(
          "--cacert",
          "FILE",
          "CAs that certify the members, in PEM. Default: KELVIN_CACERT, or those of Java.");
  private static final Option CERT =
      Option.value(
          "--cert", "FILE", "Certificate to present to members, in PEM. Default: KELVIN_CERT.");
  private static final Option KEY =
      Option.value("--key", "FILE", "Private key of --cert, in PEM. Default: KELVIN_KEY.");
  private static final Option INSECURE =
      Option.flag("--insecure-skip-tls-verify", "Does not check the certificates of members.");

  public static final List<Option> ALL = List.of(CACERT, CERT, KEY, INSECURE);

  private TlsOptions() {}

  /**
   * Reads the options from the arguments, or else from the environment.
   *
   * @param address where to connect; with {@code http://} before it, TLS is off, and with {@code
   *     https://} it is on also without these options
   * @return empty if TLS is off
   * @throws UsageException if an option is invalid
   */
  public static Optional<ClientTls> read(
      Given given, Map<String, String> environment, String address) {
    var authorities = file(CACERT, given, environment);
    var certificate = file(CERT, given, environment);
    var key = file(KEY, given, environment);
    boolean insecure = Variables.text(INSECURE, given, environment).equals("true");
    if (certificate.isPresent() != key.isPresent()) {
      throw new UsageException(
          (key.isPresent() ? KEY : CERT).name()
              + " needs "
              + (key.isPresent() ? CERT : KEY).name());
    }
    boolean none = authorities.isEmpty() && certificate.isEmpty() && !insecure;
    if (address.startsWith("http://") || none && !address.startsWith("https://")) {
      return Optional.empty();
    }
    try {
      var credential =
          certificate.isPresent()
              ? Optional.of(Credential.read(certificate.get(), key.get()))
              : Optional.<Credential>empty();
      return Optional.of(
          insecure ? ClientTls.trustingAll(credential) : ClientTls.of(authorities, credential));
    } catch (IOException e) {
      throw new UsageException(e.getMessage());
    }
  }

  private static Optional<Path> file(Option option, Given given, Map<String, String> environment) {
    var text = Variables.text(option, given, environment);
    return text.isEmpty() ? Optional.empty() : Optional.of(Path.of(text));
  }
}
