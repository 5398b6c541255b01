package io.leasehold.store.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Subscription;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.LeaseStore.Watcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class WatchersTest {

  private static final Holder HOLDER = new Holder(new SessionId(1, 1), "n1", "pod");

  private final Watchers watchers = new Watchers();
  private final Random random = new Random(1);

  private record Named(int id, @Nullable NameFilter filter) implements Watcher {

    boolean needs(List<Event> events) {
      return filter == null || events.stream().map(Event::name).anyMatch(filter::matches);
    }

    @Override
    public void applied(long index, List<Event> events) {}

    @Override
    public void replaced(long index) {}
  }

  @Test
  void entryReachesExactlyTheMatchingWatchersOnceAndInTheOrderOfSubscription() {
    List<Named> open = new ArrayList<>();
    List<Subscription> subscriptions = new ArrayList<>();
    for (int step = 0; step < 2_000; step++) {
      if (random.nextInt(30) < open.size()) {
        int position = random.nextInt(open.size());
        open.remove(position);
        Subscription closed = subscriptions.remove(position);
        closed.close();
        closed.close();
      } else {
        Named watcher = new Named(step, anyFilter());
        open.add(watcher);
        subscriptions.add(watchers.add(watcher, watcher.filter()));
      }
      List<Event> events =
          Stream.<Event>generate(() -> new Event.Released(anyName(), HOLDER, 1))
              .limit(1 + random.nextInt(3))
              .toList();

      assertThat(watchers.of(events))
          .isEqualTo(open.stream().filter(it -> it.needs(events)).toList());
      assertThat(watchers.all()).isEqualTo(open);
    }
  }

  private @Nullable NameFilter anyFilter() {
    return switch (random.nextInt(8)) {
      case 0 -> null;
      case 1, 2 -> NameFilter.prefix(anyName().substring(1));
      default -> NameFilter.name(anyName());
    };
  }

  private String anyName() {
    return Integer.toString(random.nextInt(27), 3);
  }
}
