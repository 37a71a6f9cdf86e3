package dev.kelvin.kubectl;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.Version;
import dev.kelvin.error.FileErrors;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.NullMarked;

/** The command {@code report}. It reads no Secret and no key, and goes on when a part fails. */
@NullMarked
final class ReportCommand {
  static final Option FILE =
      Option.value(
              "--file", "FILE", "The ZIP file to create. Default: kelvin-report-CLUSTER-TIME.zip.")
          .or("-f");

  private static final List<String> CHILD_TYPES =
      List.of(
          "pods",
          "statefulsets",
          "deployments",
          "jobs",
          "services",
          "persistentvolumeclaims",
          "poddisruptionbudgets",
          "networkpolicies");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final String LOG_LINES = "--tail=10000";

  /** How a line of the operator's log names a cluster. */
  private static final Pattern ANY_CLUSTER = Pattern.compile("(^| )[-a-z0-9]+/[-a-z0-9]+: ");

  /** Where a record of that log begins. A stack trace belongs to the line before it. */
  private static final Pattern LOG_RECORD = Pattern.compile("(?m)^(?=[0-9{])");

  private final Cluster cluster;
  private final ZipOutputStream zip;
  private final Redactor redactor = new Redactor();
  private final Map<String, List<Tree>> objects = new LinkedHashMap<>();
  private final List<String> missing = new ArrayList<>();

  @FunctionalInterface
  private interface Part<T> {
    T read() throws IOException;
  }

  private ReportCommand(Cluster cluster, ZipOutputStream zip) {
    this.cluster = cluster;
    this.zip = zip;
  }

  static int run(Given given, Session session, Kubectl kubectl) throws IOException {
    var cluster = Cluster.named(given.parameter(0), kubectl);
    var file =
        Path.of(
            given.has(FILE.name())
                ? given.text(FILE.name())
                : "kelvin-report-%s-%s.zip".formatted(cluster.name(), TIME.format(Instant.now())));
    List<String> missing;
    try (var zip =
        new ZipOutputStream(
            Channels.newOutputStream(
                Files.newByteChannel(
                    file,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(
                        PosixFilePermissions.fromString("rw-------")))))) {
      missing = new ReportCommand(cluster, zip).write();
    } catch (FileAlreadyExistsException e) {
      throw new FailedException(Exit.FAILURE, file + " exists; choose another --file");
    } catch (IOException e) {
      throw new FailedException(
          Exit.FAILURE, "cannot write " + file + ": " + FileErrors.reason(file, e));
    }
    missing.forEach(part -> session.say("the report lacks " + part));
    session.println(
        session.json()
            ? Tree.of(Map.of("file", file.toString(), "missing", missing)).toString()
            : file.toString());
    return Exit.OK;
  }

  /** Returns the parts that could not be read, with the reasons. */
  private List<String> write() throws IOException {
    readObjects();
    for (var type : objects.entrySet()) {
      var copy = Tree.of(type.getValue().stream().map(Tree::json).toList());
      put("objects/" + type.getKey() + ".json", new Tree(redactor.scrub(copy.json())) + "\n");
    }
    var pods = objects.getOrDefault("pods", List.of()).stream().map(Pod::new).toList();
    var nodes = pods.stream().filter(cluster::isNode).toList();
    add("status.txt", () -> StatusCommand.text(cluster, ClusterStatus.of(cluster, nodes)));
    add(
        "versions.txt",
        () -> "Plugin Version: " + Version.describe() + "\n" + cluster.kubectl().run("version"));
    for (var pod : pods) {
      addLogs(pod);
    }
    for (var pod : nodes) {
      add("metrics/" + pod.name() + ".txt", () -> metrics(pod));
    }
    for (var pod : attempt("the operator", this::operatorPods).orElse(List.of())) {
      addOperator(pod);
    }
    add(
        "missing.txt",
        () -> missing.stream().map(part -> part + "\n").collect(Collectors.joining()));
    return missing;
  }

  private void readObjects() {
    objects.put(Cluster.TYPE, List.of(cluster.resource()));
    for (var type : CHILD_TYPES) {
      read(
          type,
          "app.kubernetes.io/name in (kelvin,kelvin-task),app.kubernetes.io/instance="
              + cluster.name(),
          _ -> true);
    }
    read(Cluster.BACKUP_TYPE, "", backup -> backup.text("spec.clusterName").equals(cluster.name()));
    var names =
        objects.values().stream()
            .flatMap(List::stream)
            .map(object -> object.text("kind") + "/" + object.name())
            .collect(Collectors.toSet());
    read(
        "events",
        "",
        event ->
            names.contains(
                event.text("involvedObject.kind") + "/" + event.text("involvedObject.name")));
    objects.values().forEach(list -> list.forEach(redactor::strip));
  }

  private void read(String type, String selector, Predicate<Tree> belongs) {
    attempt(type, () -> cluster.kubectl().list(type, selector))
        .ifPresent(list -> objects.put(type, list.stream().filter(belongs).toList()));
  }

  private void addLogs(Pod pod) throws IOException {
    for (var status : pod.containerStatuses()) {
      var container = status.text("name");
      if (Pod.OWN_CONTAINERS.contains(container)) {
        var path = "logs/" + pod.name() + "/" + container;
        add(path + ".log", () -> log(pod, container, false));
        if (status.number("restartCount") > 0) {
          add(path + ".previous.log", () -> log(pod, container, true));
        }
      }
    }
  }

  private String log(Pod pod, String container, boolean previous) {
    return cluster
        .kubectl()
        .beside(pod.resource())
        .run("logs", pod.name(), "--previous=" + previous, "--container=" + container, LOG_LINES)
        // These lines name keys.
        .replaceAll("(?md)^\\{\"log\":\"request\".*\n?", "");
  }

  /** Metrics need neither TLS nor a login. */
  private String metrics(Pod pod) throws IOException {
    try (var port = new HttpPort(cluster.kubectl(), pod, Optional.empty(), pod.name())) {
      return port.get("/metrics").body();
    }
  }

  private List<Pod> operatorPods() throws IOException {
    var pods =
        Tree.parse(
                cluster
                    .kubectl()
                    .run(
                        "get",
                        "pods",
                        "--all-namespaces",
                        "--selector=app.kubernetes.io/name=kelvin-operator",
                        "--output=json"))
            .list("items");
    if (pods.isEmpty()) {
      throw new IOException("it has no pod");
    }
    return pods.stream().map(Pod::new).toList();
  }

  private void addOperator(Pod pod) throws IOException {
    // Its variables name namespaces, which must not vanish from the logs.
    new Redactor().strip(pod.resource());
    var path = "operator/" + pod.resource().text("metadata.namespace") + "/" + pod.name();
    add(path + ".json", pod.resource()::toString);
    var own = " " + cluster.namespace() + "/" + cluster.name() + ": ";
    add(
        path + ".log",
        () ->
            LOG_RECORD
                .splitAsStream(log(pod, "operator", false))
                .filter(text -> text.contains(own) || !ANY_CLUSTER.matcher(text).find())
                .collect(Collectors.joining()));
  }

  private <T> Optional<T> attempt(String name, Part<T> part) {
    try {
      return Optional.of(part.read());
    } catch (IOException | FailedException e) {
      missing.add(name + ": " + HttpPort.reason(e));
      return Optional.empty();
    }
  }

  private void add(String path, Part<String> part) throws IOException {
    var text = attempt(path, part);
    if (text.isPresent()) {
      put(path, redactor.scrub(text.get()));
    }
  }

  private void put(String path, String text) throws IOException {
    zip.putNextEntry(new ZipEntry("kelvin-report/" + path));
    zip.write(text.getBytes(UTF_8));
  }
}
