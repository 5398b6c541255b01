package io.leasehold.raft.spring;

import io.leasehold.LeaseProvider;
import io.leasehold.internal.concurrent.RunningRecipe;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.internal.time.TimerUse;
import io.leasehold.raft.internal.meters.RecipeKind;
import io.leasehold.raft.internal.meters.RunTimeMeters;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Conditional;

/**
 * Registers the meters of singletons, partition workers and job groups in the application's
 * registry, if any. Beans have all meters until the context closes, and other recipes some while
 * they are started.
 */
@AutoConfiguration
@Conditional(OnEnabledCondition.class)
public final class LeaseholdWorkMetersAutoConfiguration
    implements SmartInitializingSingleton, DisposableBean {

  private final ConfigurableListableBeanFactory beans;
  private final ObjectProvider<MeterRegistry> registries;
  private final Queue<Runnable> atClose = new ConcurrentLinkedQueue<>();

  LeaseholdWorkMetersAutoConfiguration(
      ConfigurableListableBeanFactory beans, ObjectProvider<MeterRegistry> registries) {
    this.beans = beans;
    this.registries = registries;
  }

  @Override
  public void afterSingletonsInstantiated() {
    RegistryBean.of(registries).ifPresent(this::register);
  }

  private void register(MeterRegistry registry) {
    BiConsumer<RunningWork, RunningRecipe> observer =
        register(RecipeKind.SINGLETON, registry)
            .andThen(register(RecipeKind.WORKER, registry))
            .andThen(register(RecipeKind.GROUP, registry));
    Consumer<RunningWork> follow =
        work -> atClose.add(work.observe(start -> observer.accept(work, start))::close);
    ContextWork.ofProviders(beans).forEach(follow);
    beans.addBeanPostProcessor(
        new BeanPostProcessor() {
          @Override
          public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof LeaseProvider lazy && ContextWork.hasSingletonScope(beans, name)) {
              RunningWork.of(lazy).ifPresent(follow);
            }
            return bean;
          }
        });
  }

  /** Registers the beans' meters, and returns the observer of the other recipes. */
  private <T> BiConsumer<RunningWork, RunningRecipe> register(
      RecipeKind<T> kind, MeterRegistry registry) {
    List<T> ofBeans = ContextWork.beans(beans, kind.type()).filter(ContextWork::isReal).toList();
    ofBeans.forEach(bean -> atClose.add(kind.register(bean, registry, Tags.empty())::close));
    Set<String> names = ofBeans.stream().map(kind.name()).collect(Collectors.toSet());
    RunTimeMeters<T> others = new RunTimeMeters<>(kind, registry);
    atClose.add(others::close);
    Set<RunningRecipe> seen = ConcurrentHashMap.newKeySet();
    return (work, start) ->
        ContextWork.recipeOf(start, kind.type())
            .filter(recipe -> !names.contains(kind.name().apply(recipe)) && seen.add(start))
            .map(recipe -> others.add(recipe, TimerUse.of(TimerUse.virtualTimerOf(work))))
            .ifPresent(meters ->
                start
                    .closed()
                    .thenRun(() -> {
                      meters.close();
                      seen.remove(start);
                    }));
  }

  @Override
  public void destroy() {
    atClose.forEach(Runnable::run);
  }
}
