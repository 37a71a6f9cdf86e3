package dev.kelvin;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.CanBeAnnotated.Predicates.annotatedWith;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.kelvin.transport.GrpcInternals;
import dev.kelvin.transport.VertxInternals;
import java.util.List;

/** The packages of docs/internals/architecture.md, and which of them each may use. */
@AnalyzeClasses(
    packages = "dev.kelvin",
    importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.WithoutStubs.class})
class ArchitectureTest {
  /** Leaves out the tests of other modules, and what is generated, which is half of all classes. */
  static final class WithoutStubs implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return !location.contains("/dev/kelvin/proto/") && !location.contains("-tests.jar");
    }
  }

  /** From the top down: each may use only those after it. */
  private static final List<String> ROOMS =
      List.of(
          "app",
          "server",
          "login",
          "runtime",
          "admin",
          "membership",
          "group",
          "datadir",
          "config",
          "space",
          "lease",
          "compaction",
          "replica",
          "amnesia",
          "peer",
          "transport",
          "watch",
          "trace",
          "store",
          "auth",
          "request",
          "log",
          "owner",
          "memory",
          "task",
          "meter",
          "raft");

  @ArchTest
  static void aRoomUsesOnlyThoseBelowIt(com.tngtech.archunit.core.domain.JavaClasses classes) {
    for (int i = 0; i < ROOMS.size(); i++) {
      var above = ROOMS.subList(0, i).stream().map(r -> "dev.kelvin." + r + "..");
      if (i > 0) {
        noClasses()
            .that()
            .resideInAPackage("dev.kelvin." + ROOMS.get(i) + "..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(above.toArray(String[]::new))
            .allowEmptyShould(true)
            .check(classes);
      }
    }
  }

  @ArchTest
  static final ArchRule NO_CYCLES = slices().matching("dev.kelvin.(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule WHAT_CHECKS_HISTORIES_IS_FOR_TESTS =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.kelvin.checker..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("dev.kelvin.checker..");

  @ArchTest
  static final ArchRule THE_COMMAND_LINE_PARSER_KNOWS_NO_PROGRAM =
      classes()
          .that()
          .resideInAPackage("dev.kelvin.commandline")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage("java..", "dev.kelvin.commandline");

  @ArchTest
  static final ArchRule SERVERS_DO_NOT_USE_EACH_OTHER =
      slices().matching("dev.kelvin.server.(etcd|rest|cache)..").should().notDependOnEachOther();

  @ArchTest
  static final ArchRule CODE_OF_ALL_SERVERS_USES_NO_TRANSPORT =
      noClasses()
          .that()
          .resideInAnyPackage("dev.kelvin.server", "dev.kelvin.server.[call|check|read|lock|undo]")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.grpc..", "io.netty..", "io.vertx..", "jakarta.ws..", "io.quarkus..");

  @ArchTest
  static final ArchRule REQUESTS_ARE_PARSED_WITHOUT_UNKNOWN_FIELDS =
      noClasses()
          .that()
          .resideInAPackage("dev.kelvin.server.etcd..")
          .and()
          .doNotHaveSimpleName("RequestParser")
          .should()
          .callMethodWhere(target(name("parseFrom")));

  @ArchTest
  static final ArchRule RAFT_IS_PURE =
      classes()
          .that()
          .resideInAPackage("dev.kelvin.raft..")
          .should()
          .onlyDependOnClassesThat(
              resideInAnyPackage("dev.kelvin.raft..", "org.jspecify..")
                  .or(
                      resideInAPackage("java..")
                          .and(
                              not(
                                  resideInAnyPackage(
                                      "java.io..",
                                      "java.net..",
                                      "java.nio.channels..",
                                      "java.nio.file..",
                                      "java.time..",
                                      "java.util.concurrent..")))));

  @ArchTest
  static final ArchRule RAFT_HOLDS_NO_THREAD_AND_READS_NO_CLOCK =
      noClasses()
          .that()
          .resideInAPackage("dev.kelvin.raft..")
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(Thread.class)
          .orShould()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis");

  @ArchTest
  static final ArchRule WHAT_ENTRIES_CHANGE_IS_DETERMINISTIC =
      noClasses()
          .that()
          .resideInAnyPackage("dev.kelvin.store..", "dev.kelvin.auth..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("java.time..", "java.net..")
          .orShould()
          .dependOnClassesThat()
          .belongToAnyOf(
              java.util.Random.class,
              java.util.SplittableRandom.class,
              java.util.UUID.class,
              java.util.concurrent.ThreadLocalRandom.class,
              java.security.SecureRandom.class)
          .orShould()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(Math.class, "random");

  @ArchTest
  static final ArchRule PROTOBUF_STAYS_OUT_OF_RAFT_LOG_AND_REPLICA =
      noClasses()
          .that()
          .resideInAnyPackage("dev.kelvin.raft..", "dev.kelvin.log..", "dev.kelvin.replica..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("com.google.protobuf..");

  @ArchTest
  static final ArchRule INTERNALS_OF_GRPC_HAVE_ONE_ADAPTER =
      noClasses()
          .that()
          .doNotBelongToAnyOf(GrpcInternals.class)
          .should()
          .dependOnClassesThat(
              resideInAPackage("io.grpc.internal..")
                  .or(annotatedWith("io.grpc.Internal"))
                  .or(nameMatching("io[.]grpc[.].*Internal.*")))
          .orShould()
          .callMethodWhere(target(annotatedWith("io.grpc.Internal")));

  @ArchTest
  static final ArchRule INTERNALS_OF_VERTX_HAVE_ONE_ADAPTER =
      noClasses()
          .that()
          .doNotBelongToAnyOf(VertxInternals.class)
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.vertx..impl..");

  @ArchTest
  static final ArchRule GRPC_STAYS_AT_THE_EDGE =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "dev.kelvin.server.etcd..",
              "dev.kelvin.server.rest..",
              "dev.kelvin.app..",
              "dev.kelvin.runtime..",
              "dev.kelvin.admin..",
              "dev.kelvin.membership..",
              "dev.kelvin.group..",
              "dev.kelvin.lease..",
              "dev.kelvin.peer..",
              "dev.kelvin.transport..",
              "dev.kelvin.tls..",
              "dev.kelvin.checker..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.grpc..");

  /** These are public only for the other packages of the store. */
  @ArchTest
  static final ArchRule ROWS_STAY_IN_THE_STORE =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.kelvin.store..")
          .should()
          .dependOnClassesThat(
              resideInAPackage("dev.kelvin.store.[scan|read|apply|catalog]")
                  .and(not(nameMatching(".*[.]ReadOnlyTxn")))
                  .or(nameMatching(".*[.]rocks[.](Database|Row.*)")));
}
