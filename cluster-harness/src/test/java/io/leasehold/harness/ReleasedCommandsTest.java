package io.leasehold.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.ServerInterface;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReleasedCommandsTest {

  @Test
  void harnessKeepsEveryReleasedCommandAndFlag() throws IOException {
    List<String> released =
        ServerInterface.released().stream().filter(line -> line.startsWith("command ")).toList();

    assertThat(released).contains("command leasehold chaos");
    assertThat(ServerInterface.commands()).containsAll(released);
  }
}
