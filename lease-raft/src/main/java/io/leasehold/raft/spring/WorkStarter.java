package io.leasehold.raft.spring;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.context.Phased;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;

/**
 * Starts the {@link WorkBean}s after all other lifecycle beans, and a lazy one when it is created.
 */
final class WorkStarter implements SmartLifecycle, BeanPostProcessor {

  static final String NAME = "leaseholdWorkStarter";

  private enum State {
    NEW,
    RUNNING,
    STOPPED
  }

  private final ConfigurableListableBeanFactory beans;
  private final Environment environment;
  private volatile State state = State.NEW;

  /** True from the beginning, because a bean may start itself. {@link WorkStopper} clears it. */
  volatile boolean workMayRun = true;

  /** Undo what {@link WorkStopper} did to the providers and to the recipes that are not beans. */
  final Queue<Runnable> resumptions = new ConcurrentLinkedQueue<>();

  WorkStarter(ConfigurableListableBeanFactory beans, Environment environment) {
    this.environment = environment;
    this.beans = beans;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (state == State.NEW && sharesLastPhase(bean, name)) {
      // Within a phase, Spring starts a bean's dependents after it, and stops them before it.
      beans.registerDependentBean(name, WorkStopper.NAME);
      // Depending on a manually started bean would start its dependencies.
      if (bean instanceof SmartLifecycle other && other.isAutoStartup()) {
        beans.registerDependentBean(name, NAME);
      }
    }
    if (state != State.NEW) {
      WorkBean.of(name, bean).filter(_ -> hasSingletonScope(name)).ifPresent(this::applyState);
    }
    return bean;
  }

  private boolean sharesLastPhase(Object bean, String name) {
    return bean instanceof Lifecycle
        && bean instanceof Phased other
        && !name.equals(WorkStopper.NAME)
        && hasSingletonScope(name)
        && !isFactoryProduct(bean, name)
        && other.getPhase() == getPhase();
  }

  /**
   * Whether a {@link FactoryBean} created this bean. Spring does not start such a bean, and it may
   * be a proxy that fails outside its scope.
   */
  private boolean isFactoryProduct(Object bean, String name) {
    return !(bean instanceof FactoryBean<?>) && beans.isFactoryBean(name);
  }

  private boolean hasSingletonScope(String name) {
    return ContextWork.hasSingletonScope(beans, name);
  }

  private void applyState(WorkBean work) {
    if (isRunning()) {
      // The default grace is shortened silently, because the application has not asked for it.
      work.grace()
          .configured()
          .ifPresent(grace -> ShutdownBudget.of(environment).warnIfTooShort(work.name(), grace));
      work.start().run();
    } else {
      var _ = work.stop().get();
    }
  }

  @Override
  public void start() {
    state = State.RUNNING;
    workMayRun = true;
    WorkBean.in(beans).forEach(this::applyState);
    for (Runnable next = resumptions.poll(); next != null; next = resumptions.poll()) {
      next.run();
    }
  }

  @Override
  public void stop() {
    state = State.STOPPED;
  }

  @Override
  public boolean isRunning() {
    return state == State.RUNNING;
  }
}
