package io.leasehold.raft.spring;

import io.leasehold.raft.RaftLeases;
import io.leasehold.time.ExecutorTimer;
import java.time.Duration;
import java.util.List;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Keeps the application's liveness state {@code BROKEN} once a restart can help its failed member.
 * A restart that fails would take the rest of the application down too.
 *
 * <p>It polls, because Boot publishes {@code CORRECT} at the end of the start, even after a
 * failure. It has its own thread, because listeners may block, and a failed process may get no new
 * one.
 */
final class MemberLiveness implements AutoCloseable {

  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final ExecutorTimer timer = new ExecutorTimer("leasehold-liveness");
  private final ConfigurableListableBeanFactory beans;
  private final List<String> names;
  private final ApplicationAvailability availability;
  private final ApplicationEventPublisher events;

  private MemberLiveness(
      ConfigurableListableBeanFactory beans,
      ApplicationAvailability availability,
      ApplicationEventPublisher events) {
    this.beans = beans;
    this.names = List.of(beans.getBeanNamesForType(RaftLeases.class, false, false));
    this.availability = availability;
    this.events = events;
  }

  static MemberLiveness start(
      ConfigurableListableBeanFactory beans,
      ApplicationAvailability availability,
      ApplicationEventPublisher events) {
    MemberLiveness liveness = new MemberLiveness(beans, availability, events);
    liveness.scheduleCheck();
    return liveness;
  }

  private void scheduleCheck() {
    var _ = timer.schedule(PERIOD, this::check);
  }

  private void check() {
    try {
      // Only members that exist already, so that a lazy one is not started early.
      for (String name : names) {
        if (availability.getLivenessState() == LivenessState.CORRECT
            && beans.getSingleton(name) instanceof RaftLeases member
            && RaftLeases.internalsOf(member).restartCanHelp()) {
          AvailabilityChangeEvent.publish(events, member, LivenessState.BROKEN);
        }
      }
    } finally {
      scheduleCheck();
    }
  }

  @Override
  public void close() {
    timer.close();
  }
}
