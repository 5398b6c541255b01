package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseEvent;
import io.leasehold.internal.provider.DenialObserver;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.Permit;
import io.leasehold.raft.internal.session.ClientSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How remote waiters of a semaphore learn the state of its queue. */
final class RemoteQueueTest {

  private static final Duration MOMENT = Duration.ofMillis(50);

  private final FakeMembers members = new FakeMembers();

  private RemoteLeases connect() {
    return members.connect(RemoteLeasesConfig.of("shop", "n1:1").withoutDiscovery());
  }

  @Test
  void longQueueIsServedInOrderWithoutMarkers() {
    List<String> names = new ArrayList<>();
    var unused = connect().inspector().watchAll(event -> names.add(event.name()));
    Random random = new Random(1);
    List<CompletableFuture<Permit>> calls = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      calls.add(
          LeaseSemaphore.of(connect(), ClientFixture.settings("a"), 1, members.time, random)
              .acquireAsync(Duration.ofMinutes(1))
              .toCompletableFuture());
      members.time.advance(MOMENT);
    }

    while (!calls.isEmpty()) {
      Permit first = members.result(calls.remove(0));
      assertThat(calls).noneMatch(CompletableFuture::isDone);
      members.result(first.release());
    }

    assertThat(names).isNotEmpty().noneMatch(name -> name.endsWith("-"));
  }

  @ParameterizedTest
  @ValueSource(ints = {ClientSettings.BATCH_SIZE - 1, ClientSettings.BATCH_SIZE + 1})
  void onlyAStateOfOnePageIsDeliveredWhole(int leases) {
    RemoteLeases client = connect();
    for (int i = 0; i < leases; i++) {
      var unused = client.lease(ClientFixture.settings("a").withName("a/" + i)).acquire();
    }
    members.time.advance(Duration.ofSeconds(1));
    List<LeaseEvent> single = new ArrayList<>();
    List<LeaseEvent> whole = new ArrayList<>();

    var unused =
        client.inspector().watchAll(new DenialObserver(single::add, denied -> {}, whole::addAll));
    members.time.advance(Duration.ofSeconds(1));

    boolean onePage = leases < ClientSettings.BATCH_SIZE;
    assertThat(onePage ? whole : single).hasSize(leases);
    assertThat(onePage ? single : whole).isEmpty();
  }
}
