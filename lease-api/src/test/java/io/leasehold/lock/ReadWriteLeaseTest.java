package io.leasehold.lock;

import static io.leasehold.lock.RecipeFixture.FOREVER;
import static io.leasehold.lock.RecipeFixture.STEP;
import static io.leasehold.lock.RecipeFixture.TTL;
import static io.leasehold.lock.RecipeFixture.failure;
import static io.leasehold.lock.RecipeFixture.granted;
import static io.leasehold.lock.RecipeFixture.settings;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseStatus;
import io.leasehold.LeaseUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReadWriteLeaseTest {

  @AutoClose private final RecipeFixture fixture = new RecipeFixture();
  private final LeaseProvider n1 = fixture.node("n1");
  private final LeaseProvider n2 = fixture.node("n2");

  @Test
  void leaseNamesKeepTheirStoredFormat() {
    assertThat(fixture.read(n1, ZERO)).isCompleted();
    assertThat(fixture.write(n2, FOREVER)).isNotDone();

    assertThat(fixture.storedNames())
        .satisfiesExactly(
            reader -> assertThat(reader).matches("catalog/readers/[0-9a-f]{16}"),
            writer -> assertThat(writer).isEqualTo("catalog/writer"));
  }

  @Test
  void crashedReaderIsNotKeptAliveByAnother() {
    assertThat(fixture.read(n1, ZERO)).isCompleted();
    LeaseScope living = granted(fixture.read(n2, ZERO));
    var writer = fixture.write(fixture.node("n3"), FOREVER);

    fixture.cluster.crash("n1");
    fixture.time.advance(TTL.multipliedBy(3));
    assertThat(writer).isNotDone();
    living.close();

    assertThat(granted(writer).fencingToken()).isGreaterThan(living.fencingToken());
  }

  @Test
  void upgradeFromReadToWriteTimesOutAndAdmitsQueuedReaders() {
    LeaseScope reader = granted(fixture.read(n1, ZERO));
    var upgrade = fixture.write(n1, TTL);
    var behind = fixture.read(n2, FOREVER);
    assertThat(behind).isNotDone();

    fixture.time.advance(TTL);

    assertThat(failure(upgrade)).isInstanceOf(TimeoutException.class);
    assertThat(reader.checkAlive()).isTrue();
    assertThat(granted(behind).checkAlive()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, ReadWriteLease.READERS_LISTED - 1, ReadWriteLease.READERS_LISTED})
  void writerWaitsForAReaderOnAnyPageOfTheReaderList(int position) {
    List<LeaseScope> readers = new ArrayList<>();
    for (int i = 0; i <= ReadWriteLease.READERS_LISTED; i++) {
      readers.add(granted(fixture.read(n1, ZERO)));
    }
    long lastToFinish = fixture.stored().get(position).fencingToken();
    var writer = fixture.write(n2, FOREVER);
    assertThat(fixture.stored().stream().mapToInt(LeaseStatus::waiters).sum())
        .isEqualTo(ReadWriteLease.PAGE_SIZE);

    readers.stream().filter(read -> read.fencingToken() != lastToFinish).forEach(LeaseScope::close);
    assertThat(writer).isNotDone();
    readers.forEach(LeaseScope::close);

    assertThat(writer).isCompleted();
    assertThat(fixture.storedNames()).containsExactly("catalog/writer");
  }

  @Test
  void readerBehindAWriterWithoutTheMarkerFailsAndHoldsNothing() {
    Lease writer = n1.lease(settings("catalog/writer"));
    assertThat(granted(writer.acquire())).isTrue();

    var reader = fixture.read(n2, FOREVER);
    fixture.time.advance(Duration.ofSeconds(1));

    assertThat(failure(reader))
        .isInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining("upgrade them together");
    assertThat(fixture.storedNames()).containsExactly("catalog/writer");
  }

  @Test
  void writerThatArrivesDuringAReadersFirstStepSeesTheReader() {
    var reader = fixture.read(fixture.slowNode("n1"), FOREVER);
    var writer = fixture.write(n2, FOREVER);

    fixture.time.advance(Duration.ofSeconds(1));

    assertThat(writer).isNotDone();
    var _ = granted(reader).release();
    assertThat(writer).isCompleted();
  }

  @Test
  void lockNamedUnderTheReadersPrefixDoesNotBlockAWriter() {
    ReadWriteLease nested = ReadWriteLease.of(n1, settings("catalog/readers/eu"));

    assertThat(nested.acquireWriteAsync(ZERO)).isCompleted();
    assertThat(fixture.write(n2, ZERO)).isCompleted();
  }

  @Test
  void nameMustLeaveRoomForTheSuffix() {
    assertThat(ReadWriteLease.of(n1, settings("n".repeat(487))).acquireReadAsync(ZERO))
        .isCompleted();
    assertThatThrownBy(() -> ReadWriteLease.of(n1, settings("n".repeat(488))))
        .isInstanceOf(InvalidLeaseArgumentException.class)
        .hasMessageEndingWith("has 488 bytes of UTF-8; use at most 487");
  }

  @Test
  void ticketsAndTheWritersOwnerKeepTheirStoredFormat() {
    assertThat(fixture.write(n1, ZERO)).isCompleted();
    assertThat(fixture.write(n2, FOREVER)).isNotDone();
    assertThat(fixture.read(n2, FOREVER)).isNotDone();

    assertThat(fixture.stored())
        .map(it ->
            (it.name() + " " + it.owner() + " " + it.value())
                .replaceAll("[0-9a-f]{16} ", "ID ")
                .replaceAll("[0-9a-f]{15}", "ID"))
        .containsExactly(
            "catalog/writer pod#IDt ", "catalog/writer#eID pod#ID ", "catalog/writer#sID pod#ID ");
  }

  @Test
  void readersBetweenTwoWritersEnterTogetherWithTokensInOrder() {
    List<List<CompletableFuture<LeaseScope>>> groups = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      groups.add(List.of(fixture.write(n1, FOREVER)));
      groups.add(
          IntStream.range(0, 120)
              .mapToObj(i -> fixture.read(fixture.slowNode("r" + i % 3), FOREVER))
              .toList());
      fixture.time.advance(Duration.ofSeconds(1));
    }

    long earlierToken = 0;
    while (!groups.isEmpty()) {
      List<LeaseScope> inside = groups.removeFirst().stream().map(RecipeFixture::granted).toList();
      fixture.time.advance(Duration.ofSeconds(1));
      assertThat(groups.stream().flatMap(List::stream)).noneMatch(CompletableFuture::isDone);
      var tokens = inside.stream().mapToLong(LeaseScope::fencingToken).summaryStatistics();
      assertThat(tokens.getMin()).isGreaterThan(earlierToken);
      earlierToken = tokens.getMax();
      inside.forEach(LeaseScope::release);
      // One step suffices: the next group needs one event, and no further request.
      fixture.time.advance(STEP);
    }
    assertThat(fixture.stored()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, ReadWriteLease.FIRST_LISTED})
  void writerThatFindsTheLeaseFreeDoesNotOvertakeATicket(int unrelatedLeases) {
    for (int i = 0; i < unrelatedLeases; i++) {
      granted(n1.lease(settings("catalog/sku-" + i)).acquire());
    }
    LeaseScope first = granted(fixture.write(n1, ZERO));
    var second = fixture.write(fixture.slowNode("n2"), FOREVER);
    fixture.time.advance(STEP); // the ticket is granted, and the response is on its way
    first.close();

    var third = fixture.write(n1, FOREVER);
    fixture.time.advance(Duration.ofSeconds(1));

    assertThat(third).isNotDone();
    var _ = granted(second).release();
    assertThat(third).isCompleted();
  }

  @Test
  void readerEntersOnlyWhenARevokedWritersLeaseIsFree() {
    LeaseScope writer = granted(fixture.write(n1, ZERO));
    var reader = fixture.read(n2, FOREVER);
    fixture.cluster.disconnect("n1");

    fixture.revoke("catalog/writer");
    assertThat(reader).isNotDone();
    granted(n2.inspector().revokeUnsafely("catalog/writer", writer.fencingToken(), "test"));

    assertThat(reader).isCompleted();
  }

  @Test
  void readerThatLosesItsLeaseWhileWaitingStartsOver() {
    LeaseScope writer = granted(fixture.write(n1, ZERO));
    var reader = fixture.read(n2, FOREVER);

    fixture.revoke(fixture.storedNames().getFirst());
    assertThat(reader).isNotDone();
    writer.close();

    assertThat(granted(reader).checkAlive()).isTrue();
  }
}
