package io.leasehold.server;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import io.leasehold.tidiness.HouseRules;
import io.leasehold.tidiness.LoggingRule;

@AnalyzeClasses(packages = "io.leasehold.server")
final class TidinessTest {

  @ArchTest static final ArchTests houseRules = ArchTests.in(HouseRules.class);

  @ArchTest
  static void linesAreQueued(JavaClasses ignored) {
    LoggingRule.LINES_ARE_QUEUED.check(
        new ClassFileImporter()
            .withImportOption(new DoNotIncludeTests())
            .importPackages("io.leasehold.server"));
  }
}
