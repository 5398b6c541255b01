package io.leasehold.store.member.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.testing.RecordedLog;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class LoopbackWarningTest {

  /** Reserved for documentation (RFC 5737), and never contacted. */
  private static final String ELSEWHERE = "203.0.113.3";

  private final Map<String, String> hosts = new HashMap<>(Map.of("host1", "127.0.1.1"));
  private final VirtualTime time = new VirtualTime();
  @AutoClose private final RecordedLog log = RecordedLog.of(LoopbackWarning.class.getName());

  @Test
  void warnsOnceAsSoonAsAnyPeerResolvesToAnotherMachine() {
    LoopbackWarning warning = listeningOn("host1", Runnable::run);
    assertThat(warningsAfterTicks(warning)).isEmpty();

    hosts.put("host3", ELSEWHERE);
    assertThat(warningsAfterTicks(warning))
        .singleElement()
        .asString()
        .contains("127.0.1.1 (host1)", "n3 at host3:7101", "bind-host");
  }

  @Test
  void clusterOnOneMachineGetsNoWarning() throws IOException {
    hosts.put("host2", "127.0.0.2");
    for (InetAddress own :
        NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses).toList()) {
      hosts.put("host3", own.getHostAddress());
      assertThat(warningsAfterTicks(listeningOn("host1", Runnable::run))).isEmpty();
    }
  }

  @Test
  void memberOnAllInterfacesGetsNoWarning() {
    hosts.putAll(Map.of("0.0.0.0", "0.0.0.0", "host3", ELSEWHERE));

    assertThat(warningsAfterTicks(listeningOn("0.0.0.0", Runnable::run))).isEmpty();
  }

  @Test
  void lookupsRunInTheBackgroundOneAtATime() {
    hosts.put("host3", ELSEWHERE);
    List<Runnable> stalled = new ArrayList<>();

    assertThat(warningsAfterTicks(listeningOn("host1", stalled::add))).isEmpty();
    assertThat(stalled).hasSize(1);
  }

  private List<String> warningsAfterTicks(LoopbackWarning warning) {
    for (int i = 0; i < 3; i++) {
      warning.tick();
      time.advance(Duration.ofSeconds(30));
    }
    return log.warningsWith("loopback");
  }

  private LoopbackWarning listeningOn(String host, Executor background) {
    List<Member> members = Member.parseAll("n1=host1:7101,n2=host2:7101,n3=host3:7101");
    StoreConfig config = StoreConfig.of("test", "n1", members, Path.of("unused"));
    return new LoopbackWarning(
        config.withInsecureNetwork().withBindHost(host), this::resolve, background, time);
  }

  private InetAddress[] resolve(String host) throws UnknownHostException {
    String literal = hosts.get(host);
    if (literal == null) {
      throw new UnknownHostException(host);
    }
    return InetAddress.getAllByName(literal);
  }
}
