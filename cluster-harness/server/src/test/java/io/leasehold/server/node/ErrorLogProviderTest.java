package io.leasehold.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.slf4j.ILoggerFactory;

final class ErrorLogProviderTest {

  @Test
  void printsErrorsWithTheirCauseAndNothingElse() {
    ILoggerFactory loggers = new ErrorLogProvider().getLoggerFactory();
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream stderr = System.err;
    System.setErr(new PrintStream(output, true, UTF_8));
    try {
      loggers.getLogger("test").warn("a warning");
      loggers.getLogger("test").error("cannot read {}", "a", new IOException("disk"));
    } finally {
      System.setErr(stderr);
    }

    assertThat(output.toString(UTF_8))
        .contains("ERROR test - cannot read a", "IOException: disk")
        .doesNotContain("a warning");
  }
}
