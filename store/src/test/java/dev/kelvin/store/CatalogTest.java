package dev.kelvin.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.auth.Permitted;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.proto.console.ChangedRequest;
import dev.kelvin.proto.console.ChangedResponse;
import dev.kelvin.proto.console.FolderRequest;
import dev.kelvin.proto.console.FolderResponse;
import dev.kelvin.proto.console.LeasePage;
import dev.kelvin.proto.console.LeasePageRequest;
import dev.kelvin.proto.console.LeaseSummary;
import dev.kelvin.proto.console.RevisionSummary;
import dev.kelvin.proto.console.Tally;
import dev.kelvin.proto.console.UsageCursor;
import dev.kelvin.proto.console.UsageReport;
import dev.kelvin.proto.console.UsageRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.store.model.Catalog;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.StoreConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Folders, usage and leases agree with what was written, and tell a tenant nothing of others. */
class CatalogTest {
  private static final KeyRanges TENANT =
      Permitted.ranges("a/", "a0", "b/a", "", "b/b", "ba", "//", "/a");
  private static final List<String> PREFIXES =
      List.of("", "/", "a", "a/", "a//", "b/", "b/a", "\377", "\0");

  @TempDir Path dir;
  private Feed feed;

  /** Has the same revisions, but only the keys of the tenant, and the key "other". */
  private Feed twin;

  @BeforeEach
  void open() {
    var config = StoreConfig.sized(4 << 20, 16 << 20);
    feed = new Feed(Store.open(FileStoreDirectory.open(dir.resolve("store")), config));
    twin = new Feed(Store.open(FileStoreDirectory.open(dir.resolve("twin")), config));
  }

  @AfterEach
  void close() {
    feed.store.close();
    twin.store.close();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
  }

  private static String text(ByteString bytes) {
    return bytes.toString(StandardCharsets.ISO_8859_1);
  }

  private static <M> M ask(Feed asked, Class<M> type, Function<Catalog, Outcome> question) {
    return type.cast(
        assertInstanceOf(Outcome.Done.class, asked.store.catalog(question)).response());
  }

  private static List<FolderResponse> pages(Feed asked, FolderRequest first, KeyRanges readable) {
    var pages = new ArrayList<FolderResponse>();
    var request = first.toBuilder();
    do {
      pages.add(
          ask(
              asked,
              FolderResponse.class,
              catalog -> catalog.folder(request.build(), readable, readable)));
    } while (!request.setFrom(pages.getLast().getNext()).getFrom().isEmpty());
    return pages;
  }

  private static List<UsageReport> steps(Feed asked, String prefix, KeyRanges readable) {
    var steps = new ArrayList<UsageReport>();
    var request =
        UsageRequest.newBuilder().setPrefix(bytes(prefix)).setRecentSeconds(10).setDescend(true);
    do {
      steps.add(
          ask(
              asked,
              UsageReport.class,
              catalog -> catalog.usage(request.build(), readable, 0, 20_000)));
      request.setFrom(steps.getLast().getNext());
    } while (steps.getLast().hasNext());
    return steps;
  }

  /** Changes keys at random, and notes the lengths of their values. */
  private void write(Random random, Map<String, Integer> model) {
    for (int i = 0; i < 600; i++) {
      var key =
          random
              .ints(random.nextInt(1, 6), 0, 6)
              .mapToObj(n -> "ab//\0\377".substring(n, n + 1))
              .collect(Collectors.joining());
      MessageLite request;
      if (model.remove(key) != null && random.nextBoolean()) {
        request = DeleteRangeRequest.newBuilder().setKey(bytes(key)).build();
      } else {
        model.put(key, i);
        request = PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("v".repeat(i))).build();
      }
      feed.run(request);
      twin.run(TENANT.contains(bytes(key)) ? request : Feed.put("other", ""));
    }
  }

  private static Stream<String> keys(
      Map<String, Integer> model, String prefix, KeyRanges readable) {
    return model.keySet().stream()
        .filter(key -> key.startsWith(prefix) && readable.contains(bytes(key)))
        .sorted();
  }

  private void checkFolder(Map<String, Integer> model, FolderRequest request, KeyRanges readable) {
    var prefix = text(request.getPrefix());
    var search = text(request.getSearch()).toLowerCase(Locale.ROOT);
    boolean flat = request.getRecursive() || !search.isEmpty();
    var expected =
        keys(model, prefix, readable)
            .filter(key -> key.substring(prefix.length()).contains(search))
            .map(
                key -> {
                  int slash = flat ? -1 : key.indexOf('/', prefix.length());
                  return slash < 0 ? key + "=" + model.get(key) : key.substring(0, slash + 1);
                });
    var found =
        pages(feed, request, readable).stream()
            .flatMap(page -> page.getEntriesList().stream())
            .map(
                entry ->
                    text(entry.getKey()) + (entry.getFolder() ? "" : "=" + entry.getValueBytes()));
    assertEquals(expected.distinct().toList(), found.toList(), request::toString);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void randomKeys(long seed) {
    var random = new Random(seed);
    var model = new HashMap<String, Integer>();
    write(random, model);
    var earlier = Map.copyOf(model);
    long revision = feed.store.revision();
    write(random, model);
    for (var prefix : PREFIXES) {
      var now =
          FolderRequest.newBuilder()
              .setPrefix(bytes(prefix))
              .setLimit(random.nextInt(4))
              .setRecursive(random.nextInt(4) == 0)
              .build();
      var then = now.toBuilder().setRevision(revision).build();
      var search = then.toBuilder().setSearch(bytes(random.nextBoolean() ? "B/" : "a")).build();
      assertEquals(pages(twin, search, TENANT), pages(feed, search, TENANT));
      for (var readable : List.of(KeyRanges.ALL, TENANT, Permitted.ranges())) {
        checkFolder(earlier, search, readable);
        checkFolder(model, now, readable);
        checkFolder(earlier, then, readable);
        var total = steps(feed, prefix, readable).getLast().getTotal();
        assertEquals(keys(model, prefix, readable).count(), total.getKeys());
        assertEquals(
            keys(model, prefix, readable).mapToLong(key -> key.length() + model.get(key)).sum(),
            total.getBytes());
      }
      assertEquals(pages(twin, now, TENANT), pages(feed, now, TENANT));
      assertEquals(pages(twin, then, TENANT), pages(feed, then, TENANT));
      assertEquals(steps(twin, prefix, TENANT), steps(feed, prefix, TENANT));
    }
  }

  private static Tally tally(String key, long keys, long bytes, long versions, long writes) {
    return Tally.newBuilder()
        .setKey(bytes(key))
        .setKeys(keys)
        .setBytes(bytes)
        .setVersions(versions)
        .setRecentWrites(writes)
        .build();
  }

  @Test
  void usageAddsUpOverStepsThatEndInAFolderAndAmongTheVersionsOfAKey() {
    feed.run(
        new MemberChange.Found(
            7,
            new Member(
                1,
                "n",
                List.of("http://n:1"),
                List.of(),
                false,
                1,
                Feature.JOURNAL.commandVersion())));
    feed.run(SwitchFormatRequest.newBuilder().setClusterFormat(2).build());
    IntStream.range(10_000, 35_000).forEach(i -> feed.add(Feed.put("/r/many/" + i, "")));
    IntStream.range(100, 200).forEach(i -> feed.add(Feed.put("/r/" + i, "v".repeat(i))));
    feed.apply();
    feed.run(feed.store.historyStatus().getNow().toBuilder().setTimeMillis(5_000).build());
    IntStream.range(0, 25_000).forEach(_ -> feed.add(Feed.put("/r/busy", "")));
    feed.run(Feed.delete("/r/many/2", "/r/many/4"));

    var steps = steps(feed, "", KeyRanges.ALL);
    var report = steps.getLast();
    assertTrue(steps.size() > 2);
    assertEquals("/r/", text(report.getPrefix()));
    assertEquals(tally("", 10_101, 130_000 + 15_550 + 7, 65_100, 40_000), report.getTotal());
    assertEquals(tally("/r/many/", 10_000, 130_000, 40_000, 15_000), report.getChildren(0));
    assertEquals(tally("/r/busy", 1, 7, 25_000, 25_000), report.getChildrenList().getLast());
    assertEquals(tally("/r/199", 0, 205, 0, 0), report.getLargestKeys(0));
    assertEquals(15_000, report.getRevisions(0).getDeletions());
    assertEquals(feed.store.revision() - 19, report.getRevisionsList().getLast().getRevision());
  }

  @Test
  void theTransactionsOfASeriesShareASummaryBeforeEarlierChangesAreLeftOut() {
    feed.run(Feed.put("/s/z", "before"));
    long before = feed.store.revision();
    for (int i = 100; i < 200; i++) {
      var txn = TxnRequest.newBuilder();
      txn.addSuccessBuilder().setRequestPut(Feed.put("/s/" + i + "a", ""));
      txn.addSuccessBuilder().setRequestPut(Feed.put("/s/" + i + "b", ""));
      feed.run(txn.build());
    }
    var listed = steps(feed, "/s/", KeyRanges.ALL).getLast().getRevisionsList();
    assertEquals(20, listed.size());
    assertEquals(before, listed.get(19).getRevision());
    assertEquals(before + 1, listed.get(18).getFirstRevision());
    assertEquals(201, listed.stream().mapToLong(RevisionSummary::getPuts).sum());
  }

  private List<String> groups() {
    return steps(feed, "", KeyRanges.ALL).getLast().getChildrenList().stream()
        .map(child -> text(child.getKey()) + "=" + child.getKeys())
        .toList();
  }

  @Test
  void usageDescendsToWhereSizesDiffer() {
    IntStream.range(0, 350).forEach(i -> feed.add(Feed.put("session:" + i, "")));
    feed.apply();
    assertEquals(List.of("session:=350"), groups());

    IntStream.range(0, 30_000).forEach(i -> feed.add(Feed.put("/r/" + i % 3 / 2 + "/" + i, "")));
    feed.run(Feed.put("other", ""));
    assertEquals(List.of("/r/0/=20000", "/r/1/=10000", "session:=350", "other=1"), groups());
  }

  @Test
  void aSearchPausesAlsoWithoutAMatch() {
    IntStream.range(100, 200).forEach(i -> feed.add(Feed.put(i + "/".repeat(10_000), "")));
    feed.run(Feed.put("z/Web-0", ""));
    var pages =
        pages(feed, FolderRequest.newBuilder().setSearch(bytes("wEb")).build(), KeyRanges.ALL);
    assertEquals(List.of(0, 0, 0, 1), pages.stream().map(FolderResponse::getEntriesCount).toList());
  }

  @Test
  void aKeyThatCameAndWentHasChangedForThoseWhoMayReadIt() {
    feed.run(Feed.put("a/old", ""));
    var request = ChangedRequest.newBuilder();
    for (var key : List.of("a/old", "a/gone", "a/go", "other")) {
      request.addQuestionsBuilder().setKey(bytes(key)).setAfterRevision(feed.store.revision());
    }
    feed.run(Feed.put("a/gone", ""));
    feed.run(Feed.delete("a/gone", ""));
    feed.run(Feed.put("other", ""));
    for (var readable : List.of(KeyRanges.ALL, TENANT)) {
      assertEquals(
          readable.equals(TENANT)
              ? List.of(bytes("a/gone"))
              : List.of(bytes("a/gone"), bytes("other")),
          ask(feed, ChangedResponse.class, catalog -> catalog.changed(request.build(), readable))
              .getKeysList());
    }
  }

  @Test
  void longKeysAndValuesMakeShortPagesAndReports() {
    IntStream.range(0, 10)
        .forEach(i -> feed.run(Feed.put(i + "k".repeat(300_000), "v".repeat(300_000))));
    assertEquals(
        10,
        pages(feed, FolderRequest.newBuilder().setRecursive(true).build(), KeyRanges.ALL).size());
    assertTrue(steps(feed, "", KeyRanges.ALL).getLast().getSerializedSize() < 40_000);
  }

  @Test
  void aCursorDoesNotLeadToTheKeysOfOthers() {
    feed.run(Feed.put("other", "v"));
    var cursor =
        UsageCursor.newBuilder()
            .setKey(bytes("other"))
            .setReport(UsageReport.newBuilder().setPrefix(bytes("o")).build().toByteString());
    var request = UsageRequest.newBuilder().setFrom(cursor).build();
    assertEquals(
        1,
        ask(feed, UsageReport.class, catalog -> catalog.usage(request, KeyRanges.ALL, 0, 0))
            .getTotal()
            .getVersions());
    assertEquals(
        0,
        ask(feed, UsageReport.class, catalog -> catalog.usage(request, TENANT, 0, 0))
            .getTotal()
            .getVersions());
  }

  private LeasePage leases(long from, KeyRanges readable) {
    return ask(
        feed,
        LeasePage.class,
        catalog ->
            catalog.leases(
                LeasePageRequest.newBuilder().setFrom(from).build(), readable, readable, ""));
  }

  @Test
  void aTenantGetsOnlyLeasesWhoseKeysAreItsOwn() {
    // In turn: the tenant's, shared, somebody else's, and without keys.
    for (int id = 1; id <= 108; id++) {
      feed.run(Feed.grant(id, 60));
      if (id % 4 == 1 || id % 4 == 2) {
        feed.run(Feed.put("a/" + id, "", id));
      }
      if (id % 4 >= 2) {
        feed.run(Feed.put("other/" + id, "", id));
      }
    }
    assertEquals(26, leases(0, KeyRanges.ALL).getNext());
    assertEquals(101, leases(0, TENANT).getNext());
    assertEquals(
        List.of(101L, 105L),
        leases(101, TENANT).getLeasesList().stream().map(LeaseSummary::getId).toList());
    assertEquals(0, leases(101, TENANT).getNext());
  }
}
