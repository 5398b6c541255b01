package io.leasehold.raft.spring;

import io.leasehold.LeaseProvider;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.TaskScheduler;

/** Keeps providers open for the jobs that a scheduler or executor awaits while it is destroyed. */
final class DestructionOrder {

  /** A class name instead of a class, because ShedLock is optional. */
  private static final String SHEDLOCK_PROVIDER = "io.leasehold.shedlock.LeaseLockProvider";

  private DestructionOrder() {}

  /**
   * Makes each existing executor depend on each provider, unless the provider needs that executor.
   */
  static void providersAfterExecutors(ConfigurableListableBeanFactory beans) {
    List<String> providers = new ArrayList<>();
    Deque<String> executors = new ArrayDeque<>();
    for (String name : beans.getSingletonNames()) {
      Class<?> type = beans.getType(name, false);
      if (type == null) {
        continue;
      }
      if (LeaseProvider.class.isAssignableFrom(type) || type.getName().equals(SHEDLOCK_PROVIDER)) {
        providers.add(name);
      } else if (Executor.class.isAssignableFrom(type)
          || TaskScheduler.class.isAssignableFrom(type)) {
        // List the newest first, which is the order in which Spring destroys beans.
        executors.addFirst(name);
      }
    }
    for (String provider : providers) {
      Set<String> needed = new HashSet<>();
      addDependencies(beans, provider, needed);
      executors.stream()
          .filter(executor -> !needed.contains(executor))
          .forEach(executor -> beans.registerDependentBean(provider, executor));
    }
  }

  private static void addDependencies(
      ConfigurableListableBeanFactory beans, String name, Set<String> found) {
    for (String dependency : beans.getDependenciesForBean(name)) {
      if (found.add(dependency)) {
        addDependencies(beans, dependency, found);
      }
    }
  }
}
