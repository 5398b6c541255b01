package io.leasehold.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.process.Program;
import io.leasehold.server.Main;
import java.io.IOException;

/** The programs that tests run in processes of their own. */
public final class TestPrograms {

  private TestPrograms() {}

  /** Returns a command of the harness, which runs from its jar under Maven. */
  public static Program leasehold(Object... arguments) {
    return Program.java(Main.class, arguments)
        .options("-XX:TieredStopAtLevel=1")
        // The JVM would print a notice about these variables.
        .withoutVariables(".*JAVA.*_OPTIONS");
  }

  /** Returns a test class' program, which the harness' jar does not contain. */
  public static Program testClass(Class<?> main, Object... arguments) {
    return Program.java(main, arguments).classPath(System.getProperty("java.class.path"));
  }

  /** Runs a program that must exit with the given code, and returns its output. */
  public static String outputOf(Program program, int exitCode) throws IOException {
    Program.Result result = program.run();
    assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
    return result.output();
  }
}
