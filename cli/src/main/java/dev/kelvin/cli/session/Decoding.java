package dev.kelvin.cli.session;

import com.google.protobuf.ByteString;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.kubernetes.ObjectView;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The option {@code --decode}. Without it, no value counts as an object of Kubernetes. */
@NullMarked
public final class Decoding {
  private static final Option DECODE =
      Option.flag("--decode", "Shows the objects of Kubernetes as YAML.");
  private static final Option SECRETS =
      Option.flag("--show-secrets", "As --decode, with the data of Secrets.");
  private static final Option MANAGED_FIELDS =
      Option.flag("--show-managed-fields", "As --decode, with metadata.managedFields.");

  /** For one value. In the image, this program has a heap of 64 MiB. */
  private static final int MAX_CHARACTERS = 4 << 20;

  private final @Nullable ObjectView view;

  private Decoding(@Nullable ObjectView view) {
    this.view = view;
  }

  public static Option[] options() {
    return new Option[] {DECODE, SECRETS, MANAGED_FIELDS};
  }

  public static Decoding of(Given given) {
    boolean secrets = given.flag(SECRETS.name());
    boolean managedFields = given.flag(MANAGED_FIELDS.name());
    if (!given.flag(DECODE.name()) && !secrets && !managedFields) {
      return new Decoding(null);
    }
    if (given.flag("--json")) {
      throw new UsageException("--decode shows YAML; leave out --json");
    }
    var output = given.text(Session.OUTPUT.name());
    if (given.flag(Session.HEX.name()) || !List.of("", "plain").contains(output)) {
      throw new UsageException(
          "--decode shows YAML; leave out "
              + (given.flag(Session.HEX.name()) ? "--hex" : "-w " + output));
    }
    return new Decoding(new ObjectView(secrets, managedFields, MAX_CHARACTERS));
  }

  public boolean isOn() {
    return view != null;
  }

  private Optional<String> yaml(ByteString value) {
    return view == null ? Optional.empty() : view.yaml(value).map(ObjectView.Shown::text);
  }

  /** Returns an object as lines that go below the row of a table, without the last line end. */
  public Optional<String> indented(ByteString value) {
    var yaml = yaml(value);
    return yaml.isEmpty() ? yaml : Optional.of(yaml.get().indent(4).stripTrailing());
  }

  /**
   * Prints objects as YAML, and other values on one line.
   *
   * @param keys whether each value follows its key; otherwise {@code ---} separates the values
   */
  public void print(List<KeyValue> kvs, boolean keys, Session session) throws IOException {
    var separator = "";
    for (var kv : kvs) {
      session.print(keys ? Bytes.readable(kv.getKey()) + "\n" : separator);
      session.print(yaml(kv.getValue()).orElseGet(() -> Bytes.readable(kv.getValue()) + "\n"));
      separator = "---\n";
    }
  }

  /**
   * Prints the fields in which two versions of a key differ. A missing key has an empty value.
   *
   * @return false if neither is an object, and nothing was printed
   */
  public boolean printedDifference(KeyValue before, KeyValue after, Session session)
      throws IOException {
    if (view == null) {
      return false;
    }
    var difference = view.difference(before.getValue(), after.getValue());
    if (difference.isEmpty()) {
      return false;
    }
    session.print(difference.get().text());
    if (before.getLease() != after.getLease()) {
      session.print(lease("- ", before) + lease("+ ", after));
    }
    return true;
  }

  private static String lease(String sign, KeyValue kv) {
    return kv.getLease() == 0 ? "" : sign + "(lease " + Bytes.lease(kv.getLease()) + ")\n";
  }
}
