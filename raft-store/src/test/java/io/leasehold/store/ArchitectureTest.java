package io.leasehold.store;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static io.leasehold.tidiness.Uses.aClockOfThisMachine;
import static io.leasehold.tidiness.Uses.anyOf;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.leasehold.tidiness.LoggingRule;
import io.leasehold.tidiness.RestrictedTechnique;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Enforces the package order and the purity of the core. */
@AnalyzeClasses(
    packages = "io.leasehold.store",
    importOptions = ImportOption.DoNotIncludeTests.class)
final class ArchitectureTest {

  @ArchTest static final ArchRule linesAreQueued = LoggingRule.LINES_ARE_QUEUED;

  @ArchTest
  static void onlyListedClassesUseRestrictedTechniques(JavaClasses classes) {
    RestrictedTechnique.PRIVATE_ACCESS.isUsedOnlyBy(
        classes, "election.AtomicElections", "patches.PrivateName");
    RestrictedTechnique.STACK_INSPECTION.isUsedOnlyBy(
        classes, "replication.LogAppenders", "patches.RatisThreads", "patches.ServerClosing");
    RestrictedTechnique.COMMON_POOL.isUsedOnlyBy(classes);
    RestrictedTechnique.THREAD_LOCAL.isUsedOnlyBy(classes);
    RestrictedTechnique.OUT_OF_MEMORY_HANDLER.isUsedOnlyBy(
        classes,
        "storage.FailureKind",
        "connections.ConnectionTagger",
        "tls.HandshakeThreads",
        "logging.QueuedLogger",
        "replica.NodeTimer",
        "replica.Supervisor",
        "replica.WatchHub",
        "tls.FileWatch",
        "replication.AppendCompletions",
        "replication.AppenderStart",
        "patches.ServerClosing");
  }

  @ArchTest
  static final ArchRule coreDependsOnlyOnTheApiAndTheJdk =
      classes()
          .that()
          .resideInAPackage("io.leasehold.store.core..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "io.leasehold",
              "io.leasehold.store.core..",
              "org.jspecify..",
              "java.lang..",
              "java.math",
              "java.nio.charset",
              "java.time..",
              "java.util",
              "java.util.function",
              "java.util.regex",
              "java.util.stream")
          .because("the outcome must depend only on the state, the command and the entry");

  @ArchTest
  static final ArchRule coreUsesNoClockOrRandomness =
      noClasses()
          .that()
          .resideInAPackage("io.leasehold.store.core..")
          .should()
          .accessTargetWhere(aClockOfThisMachine())
          .orShould()
          .accessTargetWhere(anyOf(UUID.class, "randomUUID"))
          .orShould()
          .dependOnClassesThat()
          .haveFullyQualifiedName("java.util.Random")
          .orShould()
          .dependOnClassesThat()
          .haveFullyQualifiedName("java.time.Clock")
          .orShould()
          .dependOnClassesThat()
          .haveFullyQualifiedName("java.lang.Thread")
          .because("lease time and unique values come from the log entry");

  /** The iteration order of the unmodifiable sets and maps of the JDK differs from JVM to JVM. */
  @ArchTest
  static final ArchRule coreIteratesInTheSameOrderEverywhere =
      noClasses()
          .that()
          .resideInAPackage("io.leasehold.store.core..")
          .should()
          .accessTargetWhere(anyOf(Set.class, "of", "copyOf"))
          .orShould()
          .accessTargetWhere(anyOf(Map.class, "of", "ofEntries", "copyOf"))
          .orShould()
          .dependOnClassesThat()
          .haveFullyQualifiedName("java.util.IdentityHashMap")
          .because("replicas must produce the same changes in the same order: use lists and trees");

  @ArchTest
  static final ArchRule codecDoesNotDependOnStorageOrRaft =
      noClasses()
          .that()
          .resideInAPackage("io.leasehold.store.protocol.codec..")
          .should()
          .dependOnClassesThat(
              resideInAnyPackage(
                      "io.leasehold.store.member.storage.table..",
                      "io.leasehold.store.member.ratis..",
                      "org.rocksdb..",
                      "org.apache.ratis..")
                  .and(resideOutsideOfPackage("org.apache.ratis.thirdparty.com.google.protobuf")))
          .because("the encoding is independent of storage and transport");

  @ArchTest
  static final ArchRule tableDoesNotDependOnRaft =
      noClasses()
          .that()
          .resideInAPackage("io.leasehold.store.member.storage.table..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.leasehold.store.member.ratis..",
              "io.leasehold.store.member.patches..",
              "org.apache.ratis..")
          .because("the table is tested without a server");

  @ArchTest
  static final ArchRule onlyTheTableDependsOnRocksDb =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.leasehold.store.member.storage.table..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.rocksdb..")
          .because("RocksDB failures are handled in one package");

  @ArchTest
  static final ArchRule onlyAMemberUsesAMemberOrRatis =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.leasehold.store.member..")
          .should()
          .dependOnClassesThat(
              resideInAnyPackage("io.leasehold.store.member..", "org.apache.ratis..")
                  .and(resideOutsideOfPackage("org.apache.ratis.thirdparty..")))
          .because("remote clients share the other packages, and have no Ratis server");

  /** Each package may depend only on those after it. */
  @ArchTest
  static void packagesAreLayered(JavaClasses classes) {
    String[] order =
        Stream.of(
                "member",
                "member.replica",
                "member.expiry",
                "member.health",
                "member.ratis",
                "member.port.clients",
                "member.port.admin",
                "member.port.admission",
                "member.membership",
                "member.peers",
                "member.connections",
                "member.storage.backup",
                "member.storage",
                "member.patches.election",
                "member.patches.replication",
                "member.patches.files",
                "member.patches",
                "member.files",
                "member.meters",
                "member.storage.table",
                "protocol..",
                "tls",
                "config",
                "logging",
                "core")
            .map(name -> "io.leasehold.store." + name)
            .toArray(String[]::new);
    for (int i = 1; i < order.length; i++) {
      noClasses()
          .that()
          .resideInAPackage(order[i])
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(Arrays.copyOf(order, i))
          .check(classes);
    }
  }

  /** A folder includes its subfolders, which the order above lists separately. */
  @ArchTest
  static final ArchRule foldersOfTheMemberAreFreeOfCycles =
      slices().matching("io.leasehold.store.member.(*)..").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule classesAreFreeOfCycles =
      slices().assignedFrom(new TopLevelClasses()).should().beFreeOfCycles();

  private static final class TopLevelClasses implements SliceAssignment {

    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
      return type.getPackageName()
              .matches("io.leasehold.store.member.(?!port|connections|storage.table|meters).+")
          ? SliceIdentifier.of(type.getName().replaceFirst("[$].*", ""))
          : SliceIdentifier.ignore();
    }

    @Override
    public String getDescription() {
      return "top-level classes";
    }
  }
}
