package io.leasehold.store.member.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.time.Duration;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.common.net.InetAddresses;
import org.junit.jupiter.api.Test;

final class DuplicateCallersTest {

  private final VirtualTime time = new VirtualTime();
  private final DuplicateCallers callers = new DuplicateCallers("n1", time);
  private final FakeProcess first = process("n2", 1);
  private final FakeProcess second = process("n2", 2);

  private FakeProcess process(String name, long run) {
    return new FakeProcess(RaftPeerId.valueOf(name), run, 0, time);
  }

  private void call(FakeProcess process, int host) {
    time.advance(Duration.ofSeconds(2));
    callers.called(process.info(), InetAddresses.forString("192.0.2." + host));
  }

  @Test
  void alternatingCallsCauseAWarningThatEndsAfterThem() {
    call(first, 1);
    call(second, 2);
    call(process("n3", 3), 3);
    call(first, 1);
    assertThat(callers.warning().orElseThrow())
        .startsWith("n2 calls from two addresses, 192.0.2.1 and 192.0.2.2");

    for (int i = 0; i < 8; i++) {
      call(first, 1);
    }
    assertThat(callers.warning()).isEmpty();
  }

  @Test
  void restartsAtOtherAddressesCauseNoWarning() {
    call(first, 1);
    call(second, 2);
    call(process("n3", 3), 3);
    call(second, 2);
    call(process("n2", 4), 1);

    assertThat(callers.warning()).isEmpty();
  }

  @Test
  void oneProcessBehindSeveralAddressesCausesNoWarning() {
    call(first, 1);
    call(first, 2);
    call(first, 1);

    assertThat(callers.warning()).isEmpty();
  }
}
