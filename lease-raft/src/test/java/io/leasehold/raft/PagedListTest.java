package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Listing leases page by page. */
final class PagedListTest {

  private final ClientFixture fixture = new ClientFixture();
  private final LeaseInspector inspector = fixture.holder.inspector();

  @Test
  void pagesFollowTheByteOrderOfNames() {
    for (String name : List.of("\ud83d\ude00", "\uff21", "ab", "a")) {
      fixture.result(fixture.named(name).acquire());
    }

    assertThat(page("", 3)).containsExactly("a", "ab", "\uff21");
    assertThat(page("\uff21", 3)).containsExactly("\ud83d\ude00");
    assertThat(page("aa", 1)).containsExactly("ab");
    assertThat(page("\ud83d\ude00", LeaseInspector.PAGE_SIZE_MAX)).isEmpty();
  }

  @Test
  void invalidArgumentsAreRejected() {
    assertThatThrownBy(() -> page("", 0)).isInstanceOf(InvalidLeaseArgumentException.class);
    assertThatThrownBy(() -> page("", 10_001))
        .hasMessageContaining("from 1 to 10000, but is 10001");
    assertThatThrownBy(() -> page(null, 1)).hasMessageContaining("empty string");
  }

  private List<String> page(String after, int limit) {
    return fixture.result(inspector.list(after, limit)).stream().map(LeaseStatus::name).toList();
  }
}
