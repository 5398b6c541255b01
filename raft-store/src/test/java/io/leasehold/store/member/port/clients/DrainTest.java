package io.leasehold.store.member.port.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

/** How a closing member moves its clients. */
final class DrainTest {

  private final FakeMember member = new FakeMember(UnaryOperator.identity());

  private List<FakeClient> connect(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> {
          FakeClient client = new FakeClient(member, Optional.empty(), "c" + i);
          client.send(Requests.hello("test", "c" + i));
          return client;
        })
        .toList();
  }

  private CompletableFuture<Void> drain() {
    CompletableFuture<Void> done = member.hub.drain("it is shutting down");
    member.time.runDue();
    return done;
  }

  private static List<FakeClient> asked(List<FakeClient> clients) {
    return clients.stream()
        .filter(each -> each.received.stream().anyMatch(sent -> sent.getTopology().getDraining()))
        .toList();
  }

  @Test
  void clientsAreServedUntilTheyLeaveAndAnotherIsAskedToMoveAfterEachDeparture() {
    List<FakeClient> clients = connect(100);
    CompletableFuture<Void> done = drain();
    member.time.advance(Drain.MOVE_TIME.dividedBy(2));

    assertThat(asked(clients)).hasSize(Drain.MOVING_MAX);
    assertThat(asked(clients).getFirst().open().hold("a")).isPositive();
    assertThat(member.connect("late").closed).contains(Status.Code.UNAVAILABLE);

    asked(clients).getFirst().stream.onCancel();
    assertThat(asked(clients)).hasSize(Drain.MOVING_MAX + 1);
    assertThat(done).isNotDone();

    clients.forEach(client -> client.stream.onCancel());
    assertThat(done).isDone();
    assertThat(clients).allMatch(client -> client.closed.isEmpty());
  }

  @Test
  void slowDeparturesProlongTheDrain() {
    List<FakeClient> clients = connect(200);
    CompletableFuture<Void> done = drain();
    for (int i = 0; i < 6; i++) {
      member.time.advance(Duration.ofSeconds(8));
      asked(clients).stream()
          .filter(client -> client.reading)
          .limit(1)
          .forEach(client -> {
            client.reading = false;
            client.stream.onCancel();
          });
    }

    assertThat(done).isNotDone();
    member.time.advance(Duration.ofSeconds(10));
    assertThat(done).isDone();
  }

  @Test
  void clientThatDoesNotMoveDelaysTheCloseByAboutTwoSeconds() {
    connect(1);
    CompletableFuture<Void> done = drain();
    member.time.advance(Duration.ofMillis(2_100));

    assertThat(done).isDone();
  }

  @Test
  void clientsThatDoNotMoveAreServedUntilTheDrainTimesOut() {
    List<FakeClient> clients = connect(100);
    CompletableFuture<Void> done = drain();
    member.time.advance(Duration.ofSeconds(6));

    assertThat(clients.getFirst().open().hold("a")).isPositive();
    assertThat(done).isNotDone();
    member.time.advance(Duration.ofSeconds(2));
    assertThat(done).isDone();
  }
}
