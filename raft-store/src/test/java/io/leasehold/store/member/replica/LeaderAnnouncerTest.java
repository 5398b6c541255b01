package io.leasehold.store.member.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LeaderAnnouncerTest {

  private final List<String> published = new ArrayList<>();
  private final LeaderAnnouncer announcer = new LeaderAnnouncer("n1", this::leader, this::publish);
  private Optional<String> leader = Optional.of("n1");
  private Runnable duringNextPublication = () -> {};

  private Optional<String> leader() {
    return leader;
  }

  private void publish(Optional<String> announced) {
    Runnable event = duringNextPublication;
    duringNextPublication = () -> {};
    event.run();
    published.add(announced.orElse("none"));
  }

  private void changeTo(Optional<String> next) {
    leader = next;
    announcer.refresh();
  }

  @Test
  void publishesOnlyChanges() {
    announcer.refresh();
    announcer.refresh();
    changeTo(Optional.empty());
    changeTo(Optional.of("n1"));

    assertThat(published).containsExactly("n1", "none", "n1");
  }

  @Test
  void successorDoesNotOvertakeTheAnnouncementOfADeposedLeader() {
    duringNextPublication = () -> changeTo(Optional.of("n2"));

    announcer.refresh();

    assertThat(published).containsExactly("n1", "n2");
  }

  @Test
  void failedPublicationDoesNotBlockLaterOnes() {
    duringNextPublication =
        () -> {
          throw new IllegalStateException("closed");
        };
    assertThatThrownBy(announcer::refresh).hasMessage("closed");

    changeTo(Optional.of("n2"));

    assertThat(published).containsExactly("n2");
  }
}
