package io.leasehold.raft.internal.network;

import static io.leasehold.raft.internal.network.ClientLoops.CLIENTS_PER_LOOP;
import static io.leasehold.raft.internal.network.ClientLoops.LOOPS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.junit.jupiter.api.Test;

final class ClientLoopsTest {

  private final ClientLoops loops = new ClientLoops();

  private List<ClientLoops.Share> open(int clients) {
    return Stream.generate(loops::open).limit(clients).toList();
  }

  private static List<EventLoopGroup> groups(List<ClientLoops.Share> shares) {
    return shares.stream().flatMap(share -> share.group().stream()).distinct().toList();
  }

  @Test
  void firstClientsNeedNoLoopOfTheirOwn() {
    assertThat(groups(open(CLIENTS_PER_LOOP))).isEmpty();
  }

  @Test
  void loopsAreLimitedAndEndWithTheirLastClient() {
    List<ClientLoops.Share> shares = open(2 * CLIENTS_PER_LOOP * LOOPS_MAX);
    List<EventLoopGroup> groups = groups(shares);
    assertThat(groups).hasSize(LOOPS_MAX - 1);
    ClientLoops.Share last = shares.get(CLIENTS_PER_LOOP);

    shares.stream().filter(share -> !share.equals(last)).forEach(ClientLoops.Share::close);
    assertThat(groups)
        .filteredOn(group -> !group.isShuttingDown())
        .isEqualTo(groups(List.of(last)));

    last.close();
    assertThat(groups).allMatch(EventLoopGroup::isShuttingDown);
  }
}
