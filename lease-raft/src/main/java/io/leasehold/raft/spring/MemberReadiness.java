package io.leasehold.raft.spring;

import io.leasehold.LeaseProvider;
import io.leasehold.raft.RaftLeases;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Boot's availability, except that the application refuses traffic while the cluster does not
 * accept its member. That stops a rolling deployment before it has emptied a majority.
 *
 * <p>It checks at each query instead of publishing events. Boot publishes {@code ACCEPTING_TRAFFIC}
 * at the end of the start, and one successful probe lets a rollout continue. An event could also
 * overwrite the application's own refusal.
 */
@NullMarked
final class MemberReadiness extends ApplicationAvailabilityBean {

  private final ConfigurableListableBeanFactory beans;
  private final List<String> names;

  MemberReadiness(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
    this.names = List.of(beans.getBeanNamesForType(LeaseProvider.class, false, false));
  }

  @Override
  public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(
      Class<S> stateType) {
    AvailabilityChangeEvent<S> last = super.getLastChangeEvent(stateType);
    if (last != null && last.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
      // Only members that exist already, so that a lazy one is not started early.
      for (String name : names) {
        if (beans.getSingleton(name) instanceof RaftLeases member
            && !RaftLeases.internalsOf(member).isAccepted()) {
          return new AvailabilityChangeEvent<>(
              member, stateType.cast(ReadinessState.REFUSING_TRAFFIC));
        }
      }
    }
    return last;
  }
}
