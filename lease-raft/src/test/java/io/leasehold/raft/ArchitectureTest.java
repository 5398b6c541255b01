package io.leasehold.raft;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static io.leasehold.tidiness.Uses.aClockOfThisMachine;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.Architectures;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.leasehold.tidiness.LoggingRule;
import io.leasehold.tidiness.RestrictedTechnique;
import io.leasehold.time.Ticker;

/** Package dependency rules. The client depends on the store's interface and an injected clock. */
@AnalyzeClasses(
    packages = "io.leasehold.raft",
    importOptions = ImportOption.DoNotIncludeTests.class)
final class ArchitectureTest {

  @ArchTest static final ArchRule linesAreQueued = LoggingRule.LINES_ARE_QUEUED;

  @ArchTest
  static void onlyListedClassesUseRestrictedTechniques(JavaClasses classes) {
    RestrictedTechnique.PRIVATE_ACCESS.isUsedOnlyBy(classes);
    RestrictedTechnique.STACK_INSPECTION.isUsedOnlyBy(classes, "spring.WorkStopper");
    RestrictedTechnique.COMMON_POOL.isUsedOnlyBy(classes);
    RestrictedTechnique.THREAD_LOCAL.isUsedOnlyBy(
        classes, "runtime.BootTimeTicker", "runtime.CallbackExecutor");
    RestrictedTechnique.OUT_OF_MEMORY_HANDLER.isUsedOnlyBy(
        classes,
        "network.GrpcNetwork",
        "network.TlsRefresh",
        "runtime.CallbackExecutor",
        "runtime.ClientRuntime",
        "runtime.DeadlineThread");
  }

  @ArchTest
  static final ArchRule clientDoesNotDependOnStoreLibraries =
      noClasses()
          .that()
          .resideOutsideOfPackages("..internal.remote", "..internal.network")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.apache.ratis..", "org.rocksdb..", "com.google.protobuf..")
          .because("renewal, deadlines and losses are tested against a store of plain objects")
          .allowEmptyShould(true);

  @ArchTest
  static final ArchRule remoteTransportHasNoIo =
      noClasses()
          .that()
          .resideInAPackage("..internal.remote")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("..io.grpc..", "..io.netty..", "java.net..", "java.nio.file..")
          .because("failover is tested in virtual time");

  /** A method reference such as {@code System::nanoTime} in wiring code counts as a Ticker. */
  @ArchTest
  static final ArchRule onlyATickerReadsAClock =
      noClasses()
          .that()
          .areNotAssignableTo(Ticker.class)
          .should()
          .callMethodWhere(aClockOfThisMachine())
          .because("time-dependent code must run in the simulation; inject a Ticker")
          .allowEmptyShould(true);

  @ArchTest
  static final ArchRule onlyTheSpringPackageDependsOnSpring =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.leasehold.raft.spring")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "org.springframework..",
              "io.leasehold.internal.jpa",
              "io.leasehold.spring",
              "io.leasehold.raft.spring")
          .because("Spring is optional: a node must run without it on the class path");

  @ArchTest
  static final ArchRule packagesDependOnlyOnThoseBelow =
      Architectures.layeredArchitecture()
          .consideringOnlyDependenciesInLayers()
          .layer("spring")
          .definedBy("io.leasehold.raft.spring")
          .layer("raft")
          .definedBy(
              "io.leasehold.raft", "..internal.admin", "..internal.config", "..internal.member")
          .layer("network")
          .definedBy("io.leasehold.raft.internal.network")
          .layer("remote")
          .definedBy("io.leasehold.raft.internal.remote")
          .layer("lease")
          .definedBy("io.leasehold.raft.internal.lease")
          .layer("hold")
          .definedBy("io.leasehold.raft.internal.hold")
          .layer("session")
          .definedBy("io.leasehold.raft.internal.session")
          .layer("transport")
          .definedBy("io.leasehold.raft.internal.transport")
          .layer("runtime")
          .definedBy("io.leasehold.raft.internal.runtime")
          .layer("meters")
          .definedBy("io.leasehold.raft.internal.meters")
          .whereLayer("meters")
          .mayNotAccessAnyLayer()
          .whereLayer("spring")
          .mayNotBeAccessedByAnyLayer()
          .whereLayer("raft")
          .mayOnlyBeAccessedByLayers("spring")
          .whereLayer("network")
          .mayOnlyBeAccessedByLayers("raft")
          .whereLayer("remote")
          .mayOnlyBeAccessedByLayers("raft", "network")
          .whereLayer("lease")
          .mayOnlyBeAccessedByLayers("raft")
          .whereLayer("hold")
          .mayOnlyBeAccessedByLayers("raft")
          .whereLayer("session")
          .mayOnlyBeAccessedByLayers("raft", "hold", "remote", "lease")
          .whereLayer("transport")
          .mayOnlyBeAccessedByLayers("raft", "remote", "lease", "session")
          .whereLayer("runtime")
          .mayOnlyBeAccessedByLayers("raft", "remote", "lease", "hold", "session", "transport");

  @ArchTest
  static final ArchRule clientReachesTheStoreOnlyThroughTheTransport =
      noClasses()
          .that()
          .resideInAnyPackage("..internal.lease", "..internal.session", "..internal.runtime")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(".*[.](LeaseStore|LeaseStore[$]Reading|StoreNode|LocalTransport)")
          .because("the same code must work without a local replica");

  @ArchTest
  static void remoteClientReachesNothingOfAMember(JavaClasses ignored) {
    JavaClasses libraries =
        new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.leasehold.raft", "io.leasehold.store");
    noClasses()
        .that()
        .belongToAnyOf(RemoteLeases.class)
        .should()
        .transitivelyDependOnClassesThat(
            resideInAnyPackage("io.leasehold.store.member..", "org.rocksdb..", "org.apache.ratis..")
                .and(resideOutsideOfPackage("org.apache.ratis.thirdparty..")))
        .because("lease-client has neither RocksDB nor the Ratis server")
        .check(libraries);
  }

  @ArchTest
  static final ArchRule internalClassesFormNoCycle =
      slices().assignedFrom(new TopLevelClasses()).should().beFreeOfCycles();

  private static final class TopLevelClasses implements SliceAssignment {
    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
      return type.getName().matches("io.leasehold.raft.internal.(?!config|meters).+")
          ? SliceIdentifier.of(type.getName().replaceFirst("[$].*", ""))
          : SliceIdentifier.ignore();
    }

    @Override
    public String getDescription() {
      return "internal top-level classes";
    }
  }
}
