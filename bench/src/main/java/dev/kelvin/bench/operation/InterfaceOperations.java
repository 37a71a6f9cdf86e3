package dev.kelvin.bench.operation;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.kelvin.bench.client.CacheClient;
import dev.kelvin.bench.client.Clients;
import dev.kelvin.bench.client.Expect;
import dev.kelvin.bench.client.JsonLinesClient;
import dev.kelvin.bench.client.KeyValueClient;
import dev.kelvin.bench.client.Keys;
import dev.kelvin.bench.client.Member;
import dev.kelvin.bench.client.Tool;
import dev.kelvin.bench.client.Watches;
import dev.kelvin.bench.client.Web;
import dev.kelvin.bench.cluster.KelvinCluster;
import dev.kelvin.bench.load.Work;
import dev.kelvin.proto.console.ConsoleGrpc;
import dev.kelvin.proto.console.FolderRequest;
import dev.kelvin.proto.console.OverviewRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.history.HistoryGrpc;
import dev.kelvin.proto.history.VersionsRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** Kelvin's own interfaces, each beside another way to do the same at the same cluster. */
public final class InterfaceOperations {
  private static final Pattern KEY = Pattern.compile("\"key\"");
  private static final Pattern NEXT = Pattern.compile("\"next\":\"([^\"]+)");
  private static final int CLIENTS = 12;
  private static final int SMALL_BYTES = 100;
  private static final int FOLDERS = 100;
  private static final int TXN_KEYS = 100;
  private static final int VERSIONS = 200;
  private static final Pattern NEXT_PAGE = Pattern.compile("\"continue\":\"([^\"]+)\"");

  private static final Keys SMALL = new Keys("small", 100, SMALL_BYTES);
  private static final Keys LARGE = new Keys("large", 50, 100_000);
  private static final Keys HOT = new Keys("hot", 1, SMALL_BYTES);

  /** An operation of an interface, and the one that it is compared with. */
  public record Pair(Operation reference, Operation subject) {}

  private interface Command {
    void run(Tool tool) throws IOException, InterruptedException;
  }

  private final Map<String, Pair> rows = new LinkedHashMap<>();
  private final Clients clients;
  private final Calls calls;
  private final Tool kelvin;
  private final Tool etcdctl;

  /** The keys of these two are spread over folders. */
  private final Keys many;

  private final Keys most;
  private final Keys undone;
  private long beforeManyRevision;
  private long afterManyRevision;

  /**
   * @param clients those of the cluster, which has both TCP protocols
   */
  public InterfaceOperations(
      KelvinCluster cluster, Clients clients, Path etcdctl, Workload workload) {
    this.clients = clients;
    this.etcdctl = clients.tool(etcdctl);
    calls = new Calls(clients, workload);
    kelvin = clients.tool(cluster.launcher());
    many = new Keys("many", FOLDERS * Math.max(2, workload.scaled(100)), SMALL_BYTES);
    most = new Keys("most", FOLDERS * Math.max(3, workload.scaled(2000)), SMALL_BYTES);
    undone = new Keys("undone", many.count(), SMALL_BYTES);
    protocol("REST", clients::web);
    restLists();
    protocol(
        "JSON lines",
        member ->
            new JsonLinesClient(
                clients.socket(cluster.jsonEndpoints().get(member.index())), clients.hasUser()));
    protocol(
        "cache protocol",
        member -> new CacheClient(clients.socket(cluster.cacheEndpoints().get(member.index()))));
    commandsOfEtcdctl();
    ownCommands();
    undo(SMALL);
    undo(undone);
    console();
  }

  /** The operations by name. */
  public Map<String, Pair> rows() {
    return rows;
  }

  /** Writes the keys that the operations read. */
  public void fill() throws InterruptedException {
    clients.fillSingly(LARGE);
    for (int version = 0; version < VERSIONS; version++) {
      clients.fill(HOT);
    }
    clients.fill(SMALL);
    beforeManyRevision = clients.fill(undone);
    afterManyRevision = fillFolders(many);
    fillFolders(most);
  }

  private long fillFolders(Keys keys) throws InterruptedException {
    for (int folder = 0; folder < FOLDERS; folder++) {
      clients.fill(new Keys(keys.name(folder), keys.count() / FOLDERS, keys.valueBytes()));
    }
    return clients.first().revision();
  }

  private void add(String what, Operation reference, Operation subject) {
    rows.put(what, new Pair(reference, subject));
  }

  private void protocol(String name, Calls.Connector<KeyValueClient> connector) {
    getAndPut(name + ": %s of 100 B", connector, SMALL, 8000, 2500);
    getAndPut(name + ": %s of 100 kB", connector, LARGE, 1200, 200);
  }

  private void getAndPut(
      String what, Calls.Connector<KeyValueClient> connector, Keys keys, int gets, int puts) {
    add(
        what.formatted("get"),
        calls.of(gets, CLIENTS, (member, i) -> member.read(keys.get(i), 1)),
        calls.over(connector, gets, CLIENTS, (client, i) -> client.get(keys, i)));
    add(
        what.formatted("put"),
        calls.of(puts, CLIENTS, (member, i) -> member.put(keys.put(i))),
        calls.over(connector, puts, CLIENTS, (client, i) -> client.put(keys, i)));
  }

  private void restLists() {
    restList(SMALL, 1500, CLIENTS);
    restList(many, 24, 3);
  }

  private void restList(Keys keys, int count, int parallel) {
    add(
        "REST: list of %,d keys".formatted(keys.count()),
        calls.reading(count, parallel, keys.all(), keys.count()),
        calls.over(clients::web, count, parallel, (web, _) -> listPages(web, keys)));
  }

  private static void listPages(Web web, Keys keys) {
    long listed = 0;
    for (var query = "prefix=" + keys.prefix(); !query.isEmpty(); ) {
      var page = web.list("limit=1000&" + query);
      listed += Expect.count(page, "\"modRevision\"");
      var next = NEXT_PAGE.matcher(page);
      query = next.find(page.lastIndexOf(']')) ? "continue=" + next.group(1) : "";
    }
    Expect.number(listed, keys.count());
  }

  private void commandsOfEtcdctl() {
    getAndPutCommands("100 B", SMALL);
    getAndPutCommands("100 kB", LARGE);
    for (var keys : List.of(SMALL, most)) {
      besideEtcdctl(
          "`kelvin get` of %,d keys".formatted(keys.count()),
          tool -> lists(tool.run("get", "--prefix", keys.prefix()), keys));
    }
  }

  private void getAndPutCommands(String size, Keys keys) {
    var key = keys.name(0);
    besideEtcdctl(
        "`kelvin get` of " + size, tool -> Expect.occurrences(tool.run("get", key), key, 1));
    besideEtcdctl(
        "`kelvin put` of " + size,
        tool -> Expect.occurrences(tool.run(keys.newValue(), "put", key), "OK", 1));
  }

  private void besideEtcdctl(String what, Command command) {
    add(what + ", beside etcdctl", once(etcdctl, command), once(kelvin, command));
  }

  private Operation once(Tool tool, Command command) {
    return calls.of(1, 1, (_, _) -> command.run(tool));
  }

  /** Checks that an output names each key once. */
  private static void lists(String output, Keys keys) {
    Expect.occurrences(output, keys.prefix() + "0", keys.count());
  }

  private void ownCommands() {
    for (var keys : List.of(SMALL, most)) {
      add(
          "`kelvin export` of %,d keys".formatted(keys.count()),
          calls.reading(1, 1, keys.all(), keys.count()),
          once(kelvin, tool -> lists(tool.run("export", "--prefix", keys.prefix()), keys)));
    }
    add(
        "`kelvin usage` of %,d keys".formatted(most.count()),
        calls.reading(1, 1, most.all().setKeysOnly(true), most.count()),
        once(kelvin, tool -> Expect.occurrences(tool.run("usage", most.prefix()), "(total)", 1)));
    add(
        "`kelvin history` of %d versions".formatted(VERSIONS),
        calls.of(1, 1, (member, _) -> versions(member)),
        once(
            kelvin,
            tool ->
                Expect.occurrences(
                    tool.run("history", HOT.name(0), "-w", "json"), "\"action\"", VERSIONS)));
    add(
        "`kelvin history` of %,d changes".formatted(many.count()),
        calls.of(1, 1, (member, _) -> replay(member)),
        once(
            kelvin,
            tool ->
                lists(
                    tool.run(
                        "history",
                        "--prefix=" + many.prefix(),
                        "--since=" + beforeManyRevision,
                        "--to=" + afterManyRevision),
                    many)));
  }

  private static void versions(Member member) {
    var request = VersionsRequest.newBuilder().setKey(HOT.key(0)).build();
    var versions = HistoryGrpc.newBlockingStub(member.channel()).versions(request);
    Expect.number(versions.getVersionsCount(), VERSIONS);
  }

  private void replay(Member member) throws InterruptedException {
    try (var watches = new Watches(member)) {
      watches.add(many.watch().setStartRevision(beforeManyRevision + 1));
      watches.awaitEvents(many.count());
    }
  }

  private void undo(Keys keys) {
    var revision = new AtomicLong();
    Work overwrite =
        () -> {
          revision.set(clients.first().revision());
          clients.fill(keys);
        };
    var restored = "Restored %d keys".formatted(keys.count());
    add(
        "`kelvin undo` of %,d keys".formatted(keys.count()),
        calls.of(1, 1, (member, _) -> putBack(member, keys, revision.get())).after(overwrite),
        once(
                kelvin,
                tool ->
                    Expect.occurrences(
                        tool.run("undo", "--prefix", keys.prefix(), "--at=" + revision, "--yes"),
                        restored,
                        1))
            .after(overwrite));
  }

  private static void putBack(Member member, Keys keys, long revision) {
    var puts =
        member.kv().range(keys.all().setRevision(revision).build()).getKvsList().stream()
            .map(old -> PutRequest.newBuilder().setKey(old.getKey()).setValue(old.getValue()))
            .toList();
    Expect.number(puts.size(), keys.count());
    Lists.partition(puts, TXN_KEYS).forEach(member::putAll);
  }

  private void console() {
    add(
        "console: folder of 100 keys",
        calls.reading(1000, 3, SMALL.all().setKeysOnly(true), 100),
        consoleCalls(1000, "console/folder", folder(SMALL, ""), "\"key\"", 100));
    for (var keys : List.of(many, most)) {
      add(
          "console: %d folders among %,d keys".formatted(FOLDERS, keys.count()),
          calls.of(500, 3, (member, _) -> folders(member, keys)),
          consoleCalls(500, "console/folder", folder(keys, ""), "\"key\"", FOLDERS));
    }
    var inLastFolder = Web.base64(ByteString.copyFromUtf8("000099/000000"));
    add(
        "console: search among %,d keys".formatted(most.count()),
        calls.reading(6, 3, most.all().setKeysOnly(true), most.count()),
        calls.over(
            clients::web, 6, 3, (web, _) -> Expect.number(search(web, most, inLastFolder), 1)));
    var hot = "{\"key\":\"%s\"}".formatted(Web.base64(HOT.key(0)));
    add(
        "console: %d versions of a key".formatted(VERSIONS),
        calls.of(400, 3, (member, _) -> versions(member)),
        consoleCalls(400, "history/versions", hot, "\"kv\"", VERSIONS));
    add(
        "console: overview",
        calls.of(1500, 3, (member, _) -> overview(member)),
        consoleCalls(1500, "console/overview", "{}", "\"members\"", 1));
  }

  private static String folder(Keys keys, String moreFields) {
    return "{\"prefix\":\"%s\"%s}".formatted(Web.base64(keys.all().getKey()), moreFields);
  }

  /** Each answer must have a text so many times. */
  private Operation consoleCalls(int count, String method, String json, String text, int times) {
    return calls.over(
        clients::web,
        count,
        3,
        (web, _) -> Expect.occurrences(web.call(method, json), text, times));
  }

  /** Returns the number of keys that all pages of a search have. */
  private static long search(Web web, Keys keys, String text) {
    long found = 0;
    for (var from = ""; from != null; ) {
      var fields = ",\"search\":\"%s\",\"from\":\"%s\"".formatted(text, from);
      var page = web.call("console/folder", folder(keys, fields));
      found += KEY.matcher(page).results().count();
      from = NEXT.matcher(page).results().map(next -> next.group(1)).findAny().orElse(null);
    }
    return found;
  }

  private static void folders(Member member, Keys keys) {
    var request = FolderRequest.newBuilder().setPrefix(keys.all().getKey()).build();
    var page = ConsoleGrpc.newBlockingStub(member.channel()).folder(request);
    Expect.number(page.getEntriesCount(), FOLDERS);
  }

  private static void overview(Member member) {
    var overview =
        ConsoleGrpc.newBlockingStub(member.channel())
            .overview(OverviewRequest.getDefaultInstance());
    Expect.number(overview.getMembersCount(), KelvinCluster.NODES);
  }
}
