package dev.kelvin.cli.session;

import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.text.Bytes;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses the writes that an empty variable turns into a loss, unless an option says that they are
 * meant. etcdctl has none of these checks.
 */
@NullMarked
public final class Slips {
  public static final Option ALL =
      Option.flag("--all", "All keys. An empty prefix is refused without it.");
  public static final Option EMPTY =
      Option.flag("--empty", "Lets an empty value replace one that is not empty.");

  private Slips() {}

  /**
   * Refuses an empty prefix without --all, and --all with a prefix.
   *
   * @param name that of the argument with the prefix
   */
  public static void checkPrefix(String name, boolean empty, Given given) {
    if (empty && !given.flag(ALL.name())) {
      throw new UsageException(
          name + " is empty, which means all keys; if you want that, add --all");
    }
    if (!empty && given.flag(ALL.name())) {
      throw new UsageException("--all contradicts a " + name + " that is not empty");
    }
  }

  public static void checkDeletion(Given given, Session session) {
    if (!session.etcdctl()) {
      checkPrefix("KEY", given.parameters().stream().allMatch(String::isEmpty), given);
    }
  }

  public static void checkPut(PutRequest put, Given given, Session session) {
    boolean empties = put.getValue().isEmpty() && !put.getIgnoreValue();
    if (empties && !session.etcdctl() && !given.flag(EMPTY.name()) && hasValue(put, session)) {
      throw new UsageException(
          "VALUE is empty, and %s has a value; to replace it, add --empty"
              .formatted(Bytes.readable(put.getKey())));
    }
  }

  /** False for a user who may only write the key. */
  private static boolean hasValue(PutRequest put, Session session) {
    var read = RangeRequest.newBuilder().setKey(put.getKey()).build();
    try {
      return session.throttling().call(Method.RANGE, read).getKvsList().stream()
          .anyMatch(kv -> !kv.getValue().isEmpty());
    } catch (ServerException e) {
      if (e.code() == ServerException.PERMISSION_DENIED) {
        return false;
      }
      throw e;
    }
  }
}
