package com.example.plain;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.support.JavaProcess;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InvoicesIT {

  @Test
  void runsQuietlyAndItsTokenGrowsAcrossRestarts(@TempDir Path directory) throws Exception {
    long first = run(directory);

    assertThat(run(directory)).isGreaterThan(first);
  }

  private static long run(Path directory) throws Exception {
    String output =
        JavaProcess.run(0, directory, "-cp", JavaProcess.CLASS_PATH, Invoices.class.getName());

    assertThat(output.lines().filter(line -> !line.startsWith("Sent"))).hasSizeBetween(1, 15);
    assertThat(output).doesNotContain("ERROR", "org.apache.ratis");
    Matcher token = Pattern.compile("Sent invoice 3 with token (\\d+)").matcher(output);
    assertThat(token.find()).as(output).isTrue();
    return Long.parseLong(token.group(1));
  }
}
