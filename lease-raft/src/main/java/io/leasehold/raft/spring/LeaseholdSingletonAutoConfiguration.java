package io.leasehold.raft.spring;

import io.leasehold.raft.SingletonMeters;
import io.leasehold.singleton.Singleton;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.annotation.Conditional;

/** Registers the meters of the {@link Singleton} beans in the application's registry, if any. */
@AutoConfiguration
@Conditional(OnEnabledCondition.class)
@ConditionalOnBean(Singleton.class)
public final class LeaseholdSingletonAutoConfiguration
    implements SmartInitializingSingleton, DisposableBean {

  private final ConfigurableListableBeanFactory beans;
  private final ObjectProvider<MeterRegistry> registries;
  private List<SingletonMeters> registered = List.of();

  LeaseholdSingletonAutoConfiguration(
      ConfigurableListableBeanFactory beans, ObjectProvider<MeterRegistry> registries) {
    this.beans = beans;
    this.registries = registries;
  }

  @Override
  public void afterSingletonsInstantiated() {
    RegistryBean.of(registries)
        .ifPresent(registry ->
            registered =
                new SingletonBeans(beans)
                    .existing().stream()
                        .map(singleton -> SingletonMeters.register(singleton, registry))
                        .toList());
  }

  @Override
  public void destroy() {
    registered.forEach(SingletonMeters::close);
  }
}
