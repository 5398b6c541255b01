package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.LocalTransport;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.SessionId;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class LocalTransportTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final VirtualTime time = new VirtualTime();
  private final List<Runnable> reads = new ArrayList<>();
  private final ClientRuntime runtime =
      new ClientRuntime(
          time,
          time,
          new ClientRuntime.Pools(Runnable::run, Runnable::run, reads::add),
          Runnable::run,
          _ -> {});
  private final Transport.View view =
      new LocalTransport(new ManualStore(time), runtime, TIMEOUT)
          .readAt(0)
          .toCompletableFuture()
          .join();

  @Test
  void queriesRunOnlyOnTheReadThreads() {
    List<CompletionStage<?>> queries =
        List.of(
            view.find("a"),
            view.page("", "", 1),
            view.all(),
            view.claims(new SessionId(1, 1), Optional.empty(), 1));
    time.runDue();
    queries.forEach(query -> assertThat(query).isNotDone());

    reads.forEach(Runnable::run);

    queries.forEach(query -> assertThat(query).isCompleted());
  }

  @Test
  void blockedQueryTimesOutAndAFullScanHasLonger() {
    var find = view.find("a");
    var all = view.all();

    time.advance(TIMEOUT);
    assertThat(find).isCompletedExceptionally();
    assertThat(all).isNotDone();

    time.advance(Duration.ofMinutes(1));
    assertThat(all).isCompletedExceptionally();
  }
}
