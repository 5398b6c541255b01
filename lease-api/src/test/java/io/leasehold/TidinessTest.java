package io.leasehold;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import io.leasehold.tidiness.HouseRules;
import io.leasehold.tidiness.LoggingRule;
import io.leasehold.tidiness.RestrictedTechnique;
import java.util.Map;

@AnalyzeClasses(packages = "io.leasehold")
final class TidinessTest {

  private static final JavaClasses MAIN =
      new ClassFileImporter()
          .withImportOption(new DoNotIncludeTests())
          .importPackages("io.leasehold");

  private static final Map<String, String[]> LIBRARY_OF_ADAPTER =
      Map.of(
          "io.leasehold.etcd", new String[] {"io.etcd..", "io.grpc"},
          "io.leasehold.kubernetes", new String[] {"io.fabric8.."},
          "io.leasehold.pekko",
              new String[] {"org.apache.pekko..", "com.typesafe.config..", "scala.."},
          "io.leasehold.spring",
              new String[] {
                "org.springframework.dao",
                "org.springframework.integration.support.locks",
                "org.springframework.jdbc..",
                "org.springframework.transaction.."
              },
          "io.leasehold.internal.jpa",
              new String[] {
                "jakarta.persistence",
                "jakarta.transaction",
                "org.hibernate",
                "org.springframework.dao",
                "org.springframework.orm.jpa",
                "org.springframework.transaction..",
                "org.springframework.util"
              },
          "io.leasehold.shedlock", new String[] {"net.javacrumbs.shedlock.."},
          "io.leasehold.vertx", new String[] {"io.vertx.."});

  @ArchTest static final ArchTests houseRules = ArchTests.in(HouseRules.class);

  @ArchTest
  static void onlyListedClassesUseRestrictedTechniques(JavaClasses ignored) {
    RestrictedTechnique.PRIVATE_ACCESS.isUsedOnlyBy(MAIN);
    RestrictedTechnique.STACK_INSPECTION.isUsedOnlyBy(MAIN, "concurrent.Threads");
    RestrictedTechnique.COMMON_POOL.isUsedOnlyBy(MAIN);
    RestrictedTechnique.THREAD_LOCAL.isUsedOnlyBy(
        MAIN, "provider.CallbackThreads", "provider.Lockable", "singleton.AbortWatch");
    RestrictedTechnique.OUT_OF_MEMORY_HANDLER.isUsedOnlyBy(
        MAIN,
        "concurrent.FullHeap",
        "concurrent.ShutdownSafeLogger",
        "concurrent.Threads",
        "concurrent.VirtualThreads",
        "provider.Callbacks",
        "claims.RequestThread");
  }

  @ArchTest
  static void linesAreQueued(JavaClasses ignored) {
    LoggingRule.LINES_ARE_QUEUED.check(MAIN);
  }

  @ArchTest
  static void apiDependsOnNoThirdPartyLibrary(JavaClasses ignored) {
    String[] adapters = LIBRARY_OF_ADAPTER.keySet().toArray(String[]::new);

    classes()
        .that()
        .resideOutsideOfPackages(adapters)
        .and()
        .doNotHaveSimpleName("TransactionCheck") // LocksWithoutSpringTest runs it without Spring
        .should()
        .onlyDependOnClassesThat(inJavaOrLeasehold().and(resideOutsideOfPackages(adapters)))
        .because("the API must not add dependencies to an application")
        .check(MAIN);
  }

  @ArchTest
  static void adapterDependsOnlyOnItsOwnLibrary(JavaClasses ignored) {
    LIBRARY_OF_ADAPTER.forEach((adapter, library) ->
        classes()
            .that()
            .resideInAPackage(adapter)
            .should()
            .onlyDependOnClassesThat(inJavaOrLeasehold().or(resideInAnyPackage(library)))
            .because("an adapter's users may have only that adapter's library")
            .check(MAIN));
  }

  @ArchTest
  static void adaptersWorkOnEveryBackend(JavaClasses ignored) {
    noClasses()
        .that()
        .resideInAnyPackage(LIBRARY_OF_ADAPTER.keySet().toArray(String[]::new))
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.leasehold.memory..")
        .because("an adapter depends on the interfaces, not on a backend")
        .check(MAIN);
  }

  private static DescribedPredicate<JavaClass> inJavaOrLeasehold() {
    return resideInAnyPackage(
        "java..",
        "javax.sql",
        "io.leasehold..",
        "org.jspecify..",
        "com.google.errorprone.annotations..");
  }
}
