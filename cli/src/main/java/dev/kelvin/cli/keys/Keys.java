package dev.kelvin.cli.keys;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.output.Table;
import dev.kelvin.cli.session.Decoding;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Session;
import dev.kelvin.cli.session.Slips;
import dev.kelvin.client.HistoryMethods;
import dev.kelvin.client.Method;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.PutResponse;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.history.HistoryStatusRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.util.List;

/** The commands {@code put}, {@code get}, {@code del} and {@code compact}. */
public final class Keys {
  /**
   * One zero byte. This is the smallest key. As the end of a range, it means that the range has no
   * end.
   */
  public static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private Keys() {}

  /**
   * The keys that a command names.
   *
   * @param end the exclusive end of the range, as in etcd's API; empty for a single key
   */
  public record Range(ByteString key, ByteString end) {
    public boolean single() {
      return end.isEmpty();
    }

    public static Range of(Given given) {
      return of(given, 0);
    }

    /**
     * @param at the position of the parameter KEY
     */
    public static Range of(Given given, int at) {
      var key = ByteString.copyFrom(given.bytes(at));
      boolean prefix = given.flag("--prefix");
      boolean from = given.flag("--from-key");
      if (prefix && from) {
        throw new UsageException("--prefix and --from-key contradict each other");
      }
      if (given.parameters().size() > at + 1) {
        if (prefix || from) {
          throw new UsageException((prefix ? "--prefix" : "--from-key") + " needs no END");
        }
        return new Range(key, ByteString.copyFrom(given.bytes(at + 1)));
      }
      if (key.isEmpty() && !prefix && !from) {
        throw new UsageException("KEY must not be empty; for all keys there is --prefix");
      }
      if (prefix) {
        return ofPrefix(key);
      }
      return new Range(key.isEmpty() ? ZERO : key, from ? ZERO : ByteString.EMPTY);
    }

    public static Range ofPrefix(ByteString prefix) {
      return new Range(prefix.isEmpty() ? ZERO : prefix, afterPrefix(prefix));
    }

    /** Whether these are all keys that begin with the first one. */
    public boolean isPrefix() {
      return !key.isEmpty() && end.equals(afterPrefix(key));
    }

    public boolean isOpenEnded() {
      return end.equals(ZERO);
    }

    private static ByteString afterPrefix(ByteString prefix) {
      for (int i = prefix.size() - 1; i >= 0; i--) {
        if (prefix.byteAt(i) != -1) {
          var end = prefix.substring(0, i + 1).toByteArray();
          end[i]++;
          return ByteString.copyFrom(end);
        }
      }
      return ZERO;
    }
  }

  public static int put(Given given, Session session) throws IOException {
    var request = putRequest(given, session);
    Slips.checkPut(request, given, session);
    var response = session.client().call(Method.PUT, request);
    if (session.form(Session.Form.PLAIN) == Session.Form.JSON) {
      var json = Json.withHeader(response.getHeader());
      putted(json, response);
      session.println(json.toString());
    } else if (!session.dumped(response)) {
      show(response, session);
    }
    return Exit.OK;
  }

  /**
   * @param session provides standard input as the value if VALUE is missing; null if VALUE is
   *     required
   */
  public static PutRequest putRequest(Given given, Session session) throws IOException {
    boolean ignoreValue = given.flag("--ignore-value");
    var request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFrom(given.bytes(0)))
            .setPrevKv(given.flag("--prev-kv"))
            .setIgnoreValue(ignoreValue)
            .setIgnoreLease(given.flag("--ignore-lease"));
    if (given.has("--lease")) {
      request.setLease(Given.id("--lease", given.text("--lease")));
    }
    if (given.parameters().size() > 1) {
      if (ignoreValue) {
        throw new UsageException("--ignore-value needs no VALUE");
      }
      request.setValue(ByteString.copyFrom(given.bytes(1)));
    } else if (!ignoreValue) {
      if (session == null) {
        throw new UsageException("put needs VALUE");
      }
      request.setValue(ByteString.readFrom(session.in()));
      if (request.getValue().isEmpty() && !given.flag(Slips.EMPTY.name())) {
        throw new UsageException(
            "put needs VALUE, and standard input is empty; an empty value is written as ''");
      }
    }
    return request.build();
  }

  public static int get(Given given, Session session) throws IOException {
    var request = rangeRequest(given);
    var decoding = Decoding.of(given);
    var response =
        session
            .client()
            .call(request.getSerializable() ? Method.LOCAL_RANGE : Method.RANGE, request);
    if (decoding.isOn() && !request.getKeysOnly() && !request.getCountOnly()) {
      decoding.print(response.getKvsList(), !given.flag("--value-only"), session);
    } else if (!request.getCountOnly() || session.json()) {
      // etcdctl prints an empty line for a value that was not asked for.
      boolean values = !request.getKeysOnly() || session.etcdctl();
      show(response, !given.flag("--value-only"), values, session);
    } else if (!session.dumped(response)) {
      session.println(Long.toString(response.getCount()));
    }
    return response.getCount() == 0 && !request.getCountOnly() ? Exit.NOT_FOUND : Exit.OK;
  }

  /**
   * @param keys whether the plain format has lines for the keys
   * @param values whether it has lines for the values
   */
  public static void show(RangeResponse response, boolean keys, boolean values, Session session)
      throws IOException {
    switch (session.form(Session.Form.PLAIN)) {
      case JSON -> {
        var json = Json.withHeader(response.getHeader());
        ranged(json, response);
        session.println(json.toString());
      }
      case FIELDS, PROTOBUF -> session.dumped(response);
      case TABLE -> table(response.getKvsList(), session);
      case PLAIN -> {
        for (var kv : response.getKvsList()) {
          if (keys) {
            line(kv.getKey(), session);
          }
          if (values) {
            line(kv.getValue(), session);
          }
        }
      }
    }
  }

  public static RangeRequest rangeRequest(Given given) {
    var range = Range.of(given);
    boolean keysOnly = given.flag("--keys-only");
    if (keysOnly && given.flag("--value-only")) {
      throw new UsageException("--keys-only and --value-only contradict each other");
    }
    var request =
        RangeRequest.newBuilder()
            .setKey(range.key())
            .setRangeEnd(range.end())
            .setRevision(given.number("--rev"))
            .setLimit(given.number("--limit"))
            .setMinCreateRevision(given.number("--min-create-rev"))
            .setMaxCreateRevision(given.number("--max-create-rev"))
            .setMinModRevision(given.number("--min-mod-rev"))
            .setMaxModRevision(given.number("--max-mod-rev"))
            .setKeysOnly(keysOnly)
            .setCountOnly(given.flag("--count-only"))
            .setSerializable(given.text("--consistency").equals("s"));
    if (given.has("--order") || given.has("--sort-by")) {
      request.setSortOrder(
          given.text("--order").equals("descend") ? SortOrder.DESCEND : SortOrder.ASCEND);
      request.setSortTarget(
          switch (given.text("--sort-by")) {
            case "version" -> SortTarget.VERSION;
            case "create" -> SortTarget.CREATE;
            case "modify" -> SortTarget.MOD;
            case "value" -> SortTarget.VALUE;
            default -> SortTarget.KEY;
          });
    }
    return request.build();
  }

  public static int delete(Given given, Session session) throws IOException {
    var request = deleteRequest(given);
    Slips.checkDeletion(given, session);
    var response = session.client().call(Method.DELETE, request);
    switch (session.form(Session.Form.PLAIN)) {
      case JSON -> {
        var json = Json.withHeader(response.getHeader());
        deleted(json, response);
        session.println(json.toString());
      }
      case TABLE -> {
        session.println(Long.toString(response.getDeleted()));
        if (given.flag("--prev-kv")) {
          table(response.getPrevKvsList(), session);
        }
      }
      case FIELDS, PROTOBUF -> session.dumped(response);
      case PLAIN -> show(response, session);
    }
    return response.getDeleted() == 0 ? Exit.NOT_FOUND : Exit.OK;
  }

  public static DeleteRangeRequest deleteRequest(Given given) {
    boolean keyless = given.parameters().isEmpty();
    if (keyless && !given.flag(Slips.ALL.name())) {
      throw new UsageException("del needs KEY [END]");
    }
    var range = keyless ? Range.ofPrefix(ByteString.EMPTY) : Range.of(given);
    return DeleteRangeRequest.newBuilder()
        .setKey(range.key())
        .setRangeEnd(range.end())
        .setPrevKv(given.flag("--prev-kv"))
        .build();
  }

  public static int compact(Given given, Session session) throws IOException {
    long revision =
        given.parameter(0).equals("now") && !session.etcdctl()
            ? session
                .client()
                .call(HistoryMethods.STATUS, HistoryStatusRequest.getDefaultInstance())
                .getNow()
                .getPosition()
                .getRevision()
            : Given.number("REVISION", given.parameter(0));
    var response =
        session
            .client()
            .call(
                Method.COMPACT,
                CompactionRequest.newBuilder()
                    .setRevision(revision)
                    .setPhysical(given.flag("--physical"))
                    .build());
    session.done("compacted revision " + revision, response.getHeader());
    return Exit.OK;
  }

  public static void show(PutResponse response, Session session) throws IOException {
    session.println("OK");
    if (response.hasPrevKv()) {
      show(response.getPrevKv(), session);
    }
  }

  public static void show(DeleteRangeResponse response, Session session) throws IOException {
    session.println(Long.toString(response.getDeleted()));
    for (var kv : response.getPrevKvsList()) {
      show(kv, session);
    }
  }

  /** Prints the key and the value, each on its own line. */
  public static void show(KeyValue kv, Session session) throws IOException {
    line(kv.getKey(), session);
    line(kv.getValue(), session);
  }

  public static void line(ByteString bytes, Session session) throws IOException {
    print(bytes, session);
    session.out().write('\n');
  }

  public static void print(ByteString bytes, Session session) throws IOException {
    if (session.hex()) {
      session.print(Bytes.hex(bytes));
    } else {
      bytes.writeTo(session.out());
    }
  }

  private static void table(List<KeyValue> kvs, Session session) throws IOException {
    var table = new Table("KEY", "VALUE", "VERSION", "CREATED", "MODIFIED", "LEASE");
    for (var kv : kvs) {
      table.row(
          cell(kv.getKey(), session),
          cell(kv.getValue(), session),
          Long.toString(kv.getVersion()),
          Long.toString(kv.getCreateRevision()),
          Long.toString(kv.getModRevision()),
          kv.getLease() == 0 ? "-" : Bytes.lease(kv.getLease()));
    }
    session.print(table.toString());
  }

  /** Formats a key or a value on one line. */
  public static String cell(ByteString bytes, Session session) {
    return session.hex() ? Bytes.hex(bytes) : Bytes.readable(bytes);
  }

  public static void putted(Json json, PutResponse response) {
    if (response.hasPrevKv()) {
      json.object("prev_kv", kv -> Json.keyValue(kv, response.getPrevKv()));
    }
  }

  public static void ranged(Json json, RangeResponse response) {
    json.objects("kvs", response.getKvsList(), Json::keyValue)
        .flag("more", response.getMore())
        .number("count", response.getCount());
  }

  public static void deleted(Json json, DeleteRangeResponse response) {
    json.number("deleted", response.getDeleted())
        .objects("prev_kvs", response.getPrevKvsList(), Json::keyValue);
  }
}
