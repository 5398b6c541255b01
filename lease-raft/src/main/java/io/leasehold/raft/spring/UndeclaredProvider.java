package io.leasehold.raft.spring;

import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.store.logging.QueuedLogger;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Warns once about a member or client in a context that declares no bean of either type. Conditions
 * see only declared types, so such a provider is not checked. Thread-safe.
 *
 * <p>Checking it anyway would change its readiness, on which a StatefulSet's start may rely.
 */
final class UndeclaredProvider implements BeanPostProcessor {

  private static final QueuedLogger LOG = QueuedLogger.of(UndeclaredProvider.class);

  private final AtomicReference<@Nullable String> warning = new AtomicReference<>();

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof RaftLeases) {
      warn(name, "RaftLeases", "health or liveness check");
    } else if (bean instanceof RemoteLeases) {
      warn(name, "RemoteLeases", "health check");
    }
    return bean;
  }

  private void warn(String name, String type, String checks) {
    String message =
        ("Bean %s is declared only as a LeaseProvider, so it has no %s, ClusterAdmin or endpoint;"
                + " declare it as %s, or let the leasehold.* properties configure it."
                + " Its health then depends on a quorum")
            .formatted(Quoted.text(name), checks, type);
    if (warning.compareAndSet(null, message)) {
      LOG.warn("{}", message);
    }
  }

  /** Returns empty until such a provider has been created. */
  Optional<String> warning() {
    return Optional.ofNullable(warning.get());
  }
}
