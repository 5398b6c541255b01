package io.leasehold;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.leasehold", importOptions = DoNotIncludeTests.class)
final class PackageCyclesTest {

  @ArchTest
  static final ArchRule packagesHaveNoCycles =
      slices().matching("io.(**)").should().beFreeOfCycles();
}
