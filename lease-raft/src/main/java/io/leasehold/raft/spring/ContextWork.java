package io.leasehold.raft.spring;

import io.leasehold.LeaseProvider;
import io.leasehold.group.JobGroup;
import io.leasehold.internal.concurrent.RunningRecipe;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Finds a context's singletons, partition workers and job groups: its beans, and the running
 * recipes of its providers. Those of a parent context belong to the parent.
 */
final class ContextWork {

  private ContextWork() {}

  /** Skips the beans that do not exist yet, because creating one could start its tasks. */
  static <T> Stream<T> beans(ConfigurableListableBeanFactory beans, Class<T> type) {
    return Stream.of(beans.getBeanNamesForType(type, false, false))
        .filter(beans::containsSingleton)
        .map(beans::getBean)
        .filter(type::isInstance) // a bean method may return null
        .map(type::cast);
  }

  static boolean hasSingletonScope(ConfigurableListableBeanFactory beans, String name) {
    return beans.containsBeanDefinition(name) && beans.getMergedBeanDefinition(name).isSingleton();
  }

  static List<RunningWork> ofProviders(ConfigurableListableBeanFactory beans) {
    return beans(beans, LeaseProvider.class)
        .flatMap(provider -> RunningWork.of(provider).stream())
        .distinct()
        .toList();
  }

  /** Returns the beans of a type, without mocks, and then the other running recipes. */
  static <T> List<T> all(ConfigurableListableBeanFactory beans, Class<T> type) {
    Stream<T> running =
        ofProviders(beans).stream()
            .flatMap(work -> work.recipes().stream())
            .flatMap(start -> recipeOf(start, type).stream());
    // A test's spy is a copy of a recipe, and has the same grace.
    Set<Object> graces = new HashSet<>();
    return Stream.concat(beans(beans, type), running)
        .filter(ContextWork::isReal)
        .filter(recipe -> graces.add(WorkBean.of("", recipe).orElseThrow().grace()))
        .toList();
  }

  static <T> Optional<T> recipeOf(RunningRecipe start, Class<T> type) {
    return start
        .handle()
        .map(RunningRecipe.Handle::recipe)
        .filter(type::isInstance)
        .map(type::cast);
  }

  /** Returns false for a mock, whose methods return null. */
  static boolean isReal(Object recipe) {
    return switch (recipe) {
      case Singleton it -> it.name() != null && it.statistics() != null && it.state() != null;
      case Partitions it -> it.name() != null && it.statistics() != null;
      case JobGroup it -> it.name() != null && it.statistics() != null;
      default -> false;
    };
  }
}
