package io.leasehold.lock;

import static io.leasehold.lock.RecipeFixture.FOREVER;
import static io.leasehold.lock.RecipeFixture.TTL;
import static io.leasehold.lock.RecipeFixture.failure;
import static io.leasehold.lock.RecipeFixture.granted;
import static io.leasehold.lock.RecipeFixture.settings;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseStatus;
import io.leasehold.LeaseUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReadWriteLeaseTest {

  @AutoClose private final RecipeFixture fixture = new RecipeFixture();
  private final LeaseProvider n1 = fixture.node("n1");
  private final LeaseProvider n2 = fixture.node("n2");

  @Test
  void leaseNamesAreAStoredFormat() {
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
  void askingToWriteWhileReadingTimesOutAndAdmitsTheReadersBehind() {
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
  @ValueSource(ints = {0, 99, 100, 199, 200})
  void writerWaitsForAReaderOnAnyPage(int position) {
    List<LeaseScope> readers = new ArrayList<>();
    for (int i = 0; i <= 2 * ReadWriteLease.PAGE_SIZE; i++) {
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
  void readerThatLosesItsTurnDoesNotJoinTheNextWriter() {
    LeaseScope first = granted(fixture.write(n1, ZERO));
    var reader = fixture.read(fixture.slowNode("n2"), FOREVER);
    fixture.time.advance(Duration.ofSeconds(1));
    var second = fixture.write(n1, FOREVER);

    first.close(); // the reader is granted the writer's lease, and has not registered yet
    fixture.revoke("catalog/writer");
    fixture.time.advance(Duration.ofSeconds(1));

    assertThat(granted(second).checkAlive()).isTrue();
    assertThat(failure(reader)).isInstanceOf(LeaseUnavailableException.class);
    assertThat(fixture.storedNames()).containsExactly("catalog/writer");
  }

  @Test
  void writerThatArrivesDuringAReadersFirstStepSeesTheReader() {
    var reader = fixture.read(fixture.slowNode("n1"), FOREVER);
    var writer = fixture.write(n2, FOREVER);

    fixture.time.advance(Duration.ofSeconds(1));

    assertThat(reader).isNotDone();
    granted(writer).close();
    fixture.time.advance(Duration.ofSeconds(1));
    assertThat(reader).isCompleted();
  }

  @Test
  void nestedNameIsIndependent() {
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
}
