package io.leasehold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

@Isolated
final class OutputOnFailureTest {

  @Disabled("runs only inside the test below")
  static final class Sample {
    @Test
    void passes() {
      System.out.println("from the passing test");
    }

    @Test
    void fails() {
      System.out.println("on standard output");
      System.err.println("on standard error");
      fail("as intended");
    }
  }

  @Test
  void onlyAFailedTestShowsItsOutput(@TempDir Path directory) {
    PrintStream out = System.out;
    PrintStream err = System.err;
    ByteArrayOutputStream console = new ByteArrayOutputStream();
    System.setOut(new PrintStream(console, true, UTF_8));
    try {
      LauncherFactory.create(
              LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build())
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(selectClass(Sample.class))
                  .configurationParameter("junit.jupiter.conditions.deactivate", "*")
                  .build(),
              new OutputOnFailure(directory, true));
    } finally {
      System.out.close(); // Windows cannot delete the listener's file while it is open.
      System.setOut(out);
      System.setErr(err);
    }

    assertThat(console.toString(UTF_8))
        .contains("fails()", "on standard output", "on standard error")
        .doesNotContain("from the passing test");
  }
}
