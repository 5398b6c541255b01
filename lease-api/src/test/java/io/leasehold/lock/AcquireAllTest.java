package io.leasehold.lock;

import static io.leasehold.lock.RecipeFixture.FOREVER;
import static io.leasehold.lock.RecipeFixture.TTL;
import static io.leasehold.lock.RecipeFixture.failure;
import static io.leasehold.lock.RecipeFixture.granted;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseUnavailableException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class AcquireAllTest {

  @AutoClose private final RecipeFixture fixture = new RecipeFixture();
  private final LeaseProvider n1 = fixture.node("n1");
  private final LeaseProvider n2 = fixture.node("n2");

  private static String[] names(int count) {
    return IntStream.range(0, count).mapToObj(i -> "account/" + i).toArray(String[]::new);
  }

  @Test
  void requestingTheSameNamesInOppositeOrdersDoesNotDeadlock() {
    var forward = fixture.all(fixture.slowNode("n1"), FOREVER, "a", "b");
    var backward = fixture.all(fixture.slowNode("n2"), FOREVER, "b", "a");

    fixture.time.advance(Duration.ofSeconds(1));
    assertThat(backward).isNotDone();
    var _ = granted(forward).release();
    fixture.time.advance(Duration.ofSeconds(1));

    assertThat(granted(backward).checkAlive()).isTrue();
  }

  /** All versions must use the same order. UTF-16 would put the last two names the other way. */
  @Test
  void namesAreAcquiredInUtf8OrderWithATokenEach() {
    LeaseScope scope = granted(fixture.all(n1, ZERO, "😀", "a", "ｚ", "B"));

    assertThat(Stream.of("B", "a", "ｚ", "😀").map(scope::fencingToken))
        .containsExactly(1L, 2L, 3L, 4L);
    assertThat(scope.fencingToken()).isEqualTo(4);
    assertThatThrownBy(() -> scope.fencingToken("c"))
        .isInstanceOf(InvalidLeaseArgumentException.class)
        .hasMessageContaining("not in this scope: \"c\"");
  }

  @Test
  void firstLeaseLostWhileWaitingForTheLastFailsTheCall() {
    LeaseScope last = granted(fixture.all(n2, ZERO, "c"));
    var call = fixture.all(n1, FOREVER, "a", "b", "c");

    fixture.revoke("a");
    last.close();

    assertThat(failure(call))
        .isInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining("lease \"a\" was lost");
    assertThat(fixture.stored()).isEmpty();
  }

  @Test
  void allNamesShareOneDeadline() {
    LeaseScope a = granted(fixture.all(n2, ZERO, "a"));
    assertThat(fixture.all(n2, ZERO, "b")).isCompleted();
    var call = fixture.all(n1, Duration.ofSeconds(5), "a", "b");

    fixture.time.advance(Duration.ofSeconds(4));
    a.close();
    fixture.time.advance(Duration.ofSeconds(1));

    assertThat(failure(call)).isInstanceOf(TimeoutException.class);
    assertThat(fixture.storedNames()).containsExactly("b");
  }

  @Test
  void duplicatesCountOnce() {
    assertThat(fixture.all(n1, ZERO, "a", "b", "a")).isCompleted();
    assertThat(fixture.storedNames()).containsExactly("a", "b");
  }

  @Test
  void invalidNamesAreRejectedBeforeAnyRequest() {
    for (int count : List.of(0, 101)) {
      assertThatThrownBy(() -> fixture.all(n1, ZERO, names(count)).join())
          .isInstanceOf(InvalidLeaseArgumentException.class)
          .hasMessage("names must have from 1 to 100 entries, but has " + count);
    }
    for (String name : Arrays.asList(null, " ", "z".repeat(513))) {
      assertThatThrownBy(() -> LeaseScope.acquireAll(n1, Arrays.asList("a", name), TTL, ZERO))
          .isInstanceOf(InvalidLeaseArgumentException.class)
          .hasMessageStartingWith("name must");
    }

    assertThat(granted(fixture.all(n1, ZERO, names(100))).fencingToken()).isEqualTo(100);
  }
}
