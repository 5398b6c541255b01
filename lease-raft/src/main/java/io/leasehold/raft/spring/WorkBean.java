package io.leasehold.raft.spring;

import io.leasehold.group.JobGroup;
import io.leasehold.internal.concurrent.RunningRecipe.Handle;
import io.leasehold.internal.singleton.ShutdownGrace;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** The lifecycle methods of a {@link Singleton}, {@link Partitions} or {@link JobGroup} bean. */
record WorkBean(
    String name, Runnable start, Supplier<CompletionStage<Void>> stop, ShutdownGrace grace) {

  /** Returns empty for any other bean. */
  static Optional<WorkBean> of(String name, Object bean) {
    if (bean instanceof Singleton singleton) {
      return Optional.of(
          new WorkBean(name, singleton::start, singleton::stop, Singleton.graceOf(singleton)));
    }
    if (bean instanceof Partitions partitions) {
      return Optional.of(
          new WorkBean(name, partitions::start, partitions::stop, Partitions.graceOf(partitions)));
    }
    if (bean instanceof JobGroup group) {
      return Optional.of(new WorkBean(name, group::start, group::stop, JobGroup.graceOf(group)));
    }
    return Optional.empty();
  }

  /** Returns a running recipe, which need not be a bean, under its own name. */
  static WorkBean of(Handle handle) {
    return of(handle.starts().name(), handle.recipe()).orElseThrow();
  }

  /** Returns the existing singleton-scoped beans of this factory, without those of its parent. */
  static List<WorkBean> in(ConfigurableListableBeanFactory beans) {
    return Stream.of(Singleton.class, Partitions.class, JobGroup.class)
        .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
        .filter(beans::containsSingleton)
        .flatMap(name -> of(name, beans.getBean(name)).stream())
        .toList();
  }
}
