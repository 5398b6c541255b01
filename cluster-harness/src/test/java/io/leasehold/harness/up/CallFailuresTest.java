package io.leasehold.harness.up;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.leasehold.testing.FreePorts;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

final class CallFailuresTest {

  @Test
  void unreachableNodeIsDescribedWithoutAdviceForTheCommandLine() {
    NodeClient absent = NodeClient.of(new HostPort(HostPort.LOOPBACK, FreePorts.next()));
    Throwable failure = absent.health().handle((_, thrown) -> thrown).join();

    assertThat(failure).hasMessageContaining("--http");
    assertThat(CallFailures.message(failure)).isEqualTo("the node is down or not responding");
  }

  @Test
  void otherFailuresKeepTheMessageOfTheirCause() {
    Throwable failure = new CompletionException(new IllegalStateException("n1 is paused"));

    assertThat(CallFailures.isUnreachable(failure)).isFalse();
    assertThat(CallFailures.message(failure)).isEqualTo("n1 is paused");
  }
}
