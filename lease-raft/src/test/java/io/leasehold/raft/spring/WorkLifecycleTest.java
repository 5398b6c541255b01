package io.leasehold.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.partition.Partitions;
import io.leasehold.shedlock.LeaseLockProvider;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

final class WorkLifecycleTest {

  private static final Duration TTL = Duration.ofSeconds(10);

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final LeaseProvider leases = cluster.node("a");
  private final List<String> events = new CopyOnWriteArrayList<>();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();

  @AfterEach
  void close() {
    context.close();
    cluster.close();
  }

  @Test
  void workStartsLastAndStopsFirstOnEveryTransition() {
    context.registerBean("early", Resource.class, () -> new Resource("early"));
    context.registerBean(Singleton.class, () -> singleton().buildAsync(this::task));
    context.register(LeaseholdLifecycleAutoConfiguration.class, LateResource.class);
    context.registerBean(WorkLifecycleTest.class, () -> this);

    assertStartsLast(context::refresh);
    assertStopsFirst(context::stop);
    assertStartsLast(context::start);
    assertStopsFirst(context::pause);
    assertStartsLast(context::restart);
    assertThat(during(context::restart)).hasSize(6).startsWith("stop task").endsWith("start task");
    assertStopsFirst(context::close);
  }

  private void assertStartsLast(Runnable action) {
    assertThat(during(action)).hasSize(3).endsWith("start task");
  }

  private void assertStopsFirst(Runnable action) {
    assertThat(during(action)).hasSize(3).startsWith("stop task");
  }

  @Test
  void beanThatStartedItselfFollowsTheContextUntilTheUserClosesIt() {
    context.registerBean(Partitions.class, () -> partitions().startAsync(this::task));

    assertThat(during(this::refresh)).containsExactly("start task");
    assertThat(during(context::stop)).containsExactly("stop task");
    assertThat(during(context::start)).containsExactly("start task");
    context.getBean(Partitions.class).close();
    assertThat(during(context::restart)).isEmpty();
  }

  @Test
  void failedRefreshDoesNotRunTheTaskOfAnUnstartedBean() {
    context.registerBean(Singleton.class, () -> singleton().buildAsync(this::task));
    context.registerBean(Resource.class, () -> new Resource("broken"));

    assertThatThrownBy(this::refresh).hasRootCauseMessage("broken");

    assertThat(events).isEmpty();
  }

  @Test
  void failedRefreshStopsARunningTaskBeforeOtherBeans() {
    context.registerBean(Singleton.class, () -> singleton().startAsync(this::task));
    context.registerBean("database", Resource.class, () -> new Resource("database"));
    context.registerBean("broken", Resource.class, () -> new Resource("broken"));

    assertThatThrownBy(this::refresh).hasRootCauseMessage("broken");

    assertThat(events).endsWith("stop task", "stop database");
  }

  @Test
  void beanThatCannotBeCreatedStopsARunningTaskBeforeOtherBeansAreDestroyed() {
    context.registerBean(Singleton.class, () -> singleton().startAsync(this::task));
    context.registerBean(
        "database", DisposableBean.class, () -> () -> events.add("destroy database"));
    context.registerBean(
        "broken",
        Object.class,
        () -> {
          throw new IllegalStateException("broken");
        });

    assertThatThrownBy(this::refresh).hasRootCauseMessage("broken");

    assertThat(events).containsExactly("start task", "stop task", "destroy database");
  }

  @Test
  void destroyingOneBeanDoesNotStopTheWork() {
    context.registerBean(Singleton.class, () -> singleton().startAsync(this::task));
    context.registerBean("flow", DisposableBean.class, () -> () -> events.add("destroy flow"));
    refresh();

    assertThat(during(() -> context.removeBeanDefinition("flow"))).containsExactly("destroy flow");
  }

  @Test
  void manuallyStartedBeanStopsAfterTheWorkAndStartsNoDependency() {
    Resource listener = new Resource("listener", false);
    context.registerBean("plain", Lifecycle.class, () -> new PlainLifecycle(new Resource("plain")));
    context.registerBean(
        "listener", Resource.class, () -> listener, it -> it.setDependsOn("plain"));
    context.registerBean(Singleton.class, () -> singleton().buildAsync(this::task));

    assertThat(during(this::refresh)).containsExactly("start task");
    listener.start();

    assertThat(during(context::stop)).containsExactly("stop task", "stop listener");
    assertThat(during(context::restart)).containsExactly("start task");
    assertThat(during(context::stop)).containsExactly("stop task");
  }

  private record PlainLifecycle(Lifecycle target) implements Lifecycle {
    @Override
    public void start() {
      target.start();
    }

    @Override
    public void stop() {
      target.stop();
    }

    @Override
    public boolean isRunning() {
      return target.isRunning();
    }
  }

  @Test
  void workBeansStartDespiteGlobalLazyInitialization() {
    context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
    context.registerBean(Singleton.class, () -> singleton().startAsync(this::task));
    context.registerBean(Partitions.class, () -> partitions().buildAsync(this::task));

    assertThat(during(this::refresh)).containsExactly("start task", "start task");
  }

  @Test
  void lazyBeanStartsOnFirstUseAndAPrototypeIsNotManaged() {
    context.registerBean(
        Singleton.class, () -> singleton().buildAsync(this::task), it -> it.setLazyInit(true));
    context.registerBean(
        Partitions.class,
        () -> partitions().buildAsync(this::task),
        it -> it.setScope("prototype"));

    assertThat(during(this::refresh)).isEmpty();
    assertThat(context.getBean(Partitions.class).isStarted()).isFalse();
    assertThat(context.getBean(Singleton.class).isStarted()).isTrue();
    assertThat(during(context::stop)).containsExactly("stop task");
  }

  @Test
  void scopedProxyIsNotCalledOutsideItsScope() {
    context.register(ScopedResource.class);
    context.registerBean(Singleton.class, () -> singleton().buildAsync(this::task));

    assertThat(during(this::refresh)).containsExactly("start task");
    assertThat(during(context::close)).containsExactly("stop task");
  }

  @Test
  void childContextDoesNotStopItsParentsWork() {
    context.registerBean(Singleton.class, () -> singleton().buildAsync(this::task));
    refresh();

    try (var child = new AnnotationConfigApplicationContext()) {
      child.setParent(context);
      child.register(LeaseholdLifecycleAutoConfiguration.class);
      child.refresh();
    }

    assertThat(events).containsExactly("start task");
  }

  @Test
  void taskThatOutlastsTheTimeoutRestartsOnceItEnds() {
    var stuck = new CompletableFuture<Void>();
    TestPropertyValues.of("spring.lifecycle.timeout-per-shutdown-phase=10ms").applyTo(context);
    context.registerBean(
        Singleton.class, () -> singleton().buildAsync(work -> task(work).thenCompose(_ -> stuck)));
    refresh();

    assertThat(during(context::restart)).containsExactly("stop task");
    assertThat(during(() -> stuck.complete(null))).containsExactly("start task");
  }

  @Test
  void cancelledTaskCanStillUseAScheduler() {
    var scheduler = new ThreadPoolTaskScheduler();
    context.registerBean(ThreadPoolTaskScheduler.class, () -> scheduler);
    context.registerBean(
        Singleton.class,
        () ->
            singleton()
                .buildAsync(
                    work -> task(work).thenRunAsync(() -> events.add("checkpoint"), scheduler)));
    refresh();

    assertThat(during(context::close)).containsExactly("stop task", "checkpoint");
  }

  @Test
  void providersOutliveAnOlderExecutorUnlessTheyDependOnIt() {
    var locks = new LeaseLockProvider(leases, "a");
    var job = new LockConfiguration(Instant.EPOCH, "job", TTL, Duration.ZERO);
    context.registerBean(
        "jobs",
        DrainingExecutor.class,
        () ->
            new DrainingExecutor(() -> {
              locks.lock(job).orElseThrow().unlock();
              events.add("job");
            }));
    context.registerBean(
        "callbacks",
        DrainingExecutor.class,
        () -> new DrainingExecutor(() -> events.add("callbacks")));
    context.registerBean(
        "leases", LeaseProvider.class, () -> leases, it -> it.setDependsOn("callbacks"));
    context.registerBean(LeaseLockProvider.class, () -> locks, it -> it.setDependsOn("leases"));
    var _ = leases.beforeClose(() -> CompletableFuture.completedFuture(events.add("provider")));
    refresh();

    assertThat(during(context::close)).containsExactly("job", "provider", "callbacks");
  }

  private void refresh() {
    context.register(LeaseholdLifecycleAutoConfiguration.class);
    context.refresh();
  }

  private List<String> during(Runnable action) {
    events.clear();
    action.run();
    time.advance(Duration.ofSeconds(1));
    return List.copyOf(events);
  }

  private Singleton.Builder singleton() {
    return Singleton.builder(leases, LeaseSettings.of("poller", "a", TTL)).timer(time);
  }

  private Partitions.Builder partitions() {
    return Partitions.builder(leases, LeaseSettings.of("orders", "a", TTL), 1).timer(time);
  }

  private CompletableFuture<Boolean> task(SingletonContext work) {
    events.add("start task");
    var ended = new CompletableFuture<Boolean>();
    work.onCancel(() -> ended.complete(events.add("stop task")));
    return ended;
  }

  private record DrainingExecutor(Runnable lastJob) implements Executor, DisposableBean {
    @Override
    public void execute(Runnable job) {
      job.run();
    }

    @Override
    public void destroy() {
      execute(lastJob);
    }
  }

  /** Injects a lifecycle bean whose scope is unavailable during the refresh. */
  static final class ScopedResource {
    @Bean
    @Scope(scopeName = "request", proxyMode = ScopedProxyMode.INTERFACES)
    SmartLifecycle scoped(WorkLifecycleTest test) {
      return test.new Resource("scoped");
    }

    @Bean
    Runnable service(SmartLifecycle scoped) {
      return scoped::start;
    }
  }

  /** Defines a bean after Leasehold's, as a later auto-configuration would. */
  static final class LateResource {
    @Bean
    Resource late(WorkLifecycleTest test) {
      return test.new Resource("late");
    }
  }

  /** Has the default phase, which is the last to start and the first to stop. */
  final class Resource implements SmartLifecycle {
    private final String name;
    private final boolean automatic;
    private boolean running;

    Resource(String name) {
      this(name, true);
    }

    Resource(String name, boolean automatic) {
      this.name = name;
      this.automatic = automatic;
    }

    @Override
    public boolean isAutoStartup() {
      return automatic;
    }

    @Override
    public void start() {
      if (name.equals("broken")) {
        throw new IllegalStateException(name);
      }
      running = true;
      events.add("start " + name);
    }

    @Override
    public void stop() {
      running = false;
      events.add("stop " + name);
    }

    @Override
    public boolean isRunning() {
      return running;
    }
  }
}
