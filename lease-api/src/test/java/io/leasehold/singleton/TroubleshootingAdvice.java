package io.leasehold.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The advice of docs/troubleshooting.md that logs and alerts must repeat. */
@NullMarked
public final class TroubleshootingAdvice {

  private TroubleshootingAdvice() {}

  /** Returns the key phrases of the remedy for a stuck task, which the page must contain. */
  public static List<String> forStuckTask() {
    List<String> phrases =
        List.of(
            "thread dump",
            "End an idle wait in onCancel",
            "Give a call that writes or takes work a timeout instead",
            "an abandoned call can still take effect");
    try {
      assertThat(Files.readString(Path.of("../docs/troubleshooting.md")).replace("`", ""))
          .contains(phrases);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return phrases;
  }
}
