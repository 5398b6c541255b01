package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokenFileTest {

  @TempDir Path folder;

  @Test
  void unusableTokenFileIsReportedWithTheCause() throws IOException {
    Path missing = folder.resolve("missing");
    Path binary = Files.write(folder.resolve("binary"), new byte[] {(byte) 0xC3, 0x28});
    Path shorter = Files.writeString(folder.resolve("short"), "secret");

    assertThat(error(missing))
        .isEqualTo("the token in " + missing + " cannot be read: the file does not exist");
    assertThat(error(folder))
        .isEqualTo("the token in " + folder + " cannot be read: it is a directory");
    assertThat(error(binary))
        .isEqualTo("the token in " + binary + " cannot be read: it is not a text file in UTF-8");
    assertThat(error(shorter)).contains("must be 16 to 512 printable characters");
  }

  @Test
  void commandRejectsAQuotedTokenWithoutShowingIt() throws IOException {
    Path quoted = Files.writeString(folder.resolve("quoted"), "\"0123456789abcdef\"");

    assertThat(error(quoted)).contains(quoted + " is in quotes").doesNotContain("0123456789abcdef");
  }

  private static String error(Path file) {
    Run run = Run.of("leases", "--http=1", "--token-file=" + file);

    assertThat(run.code()).isEqualTo(1);
    return run.err().replaceFirst("leasehold leases: ", "").strip();
  }
}
