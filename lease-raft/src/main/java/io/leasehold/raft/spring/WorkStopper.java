package io.leasehold.raft.spring;

import io.leasehold.LeaseProvider;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.RunningRecipe.Handle;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.internal.singleton.ShutdownGrace;
import io.leasehold.internal.text.DurationText;
import io.leasehold.store.logging.QueuedLogger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/**
 * Stops the beans and the running recipes of the context's providers before all other lifecycle
 * beans. Unlike {@link WorkStarter}, it is running from its creation, so that a failed refresh also
 * stops the beans that started themselves.
 */
final class WorkStopper
    implements SmartLifecycle,
        ApplicationListener<ContextClosedEvent>,
        DestructionAwareBeanPostProcessor,
        DisposableBean,
        Ordered {

  static final String NAME = "leaseholdWorkStopper";

  private static final int NAMES_MAX = 20;
  private static final QueuedLogger LOG = QueuedLogger.of(WorkStopper.class);

  private final ConfigurableApplicationContext context;
  private final WorkStarter starter;
  private final Queue<Subscription> atDestruction = new ConcurrentLinkedQueue<>();

  WorkStopper(ConfigurableApplicationContext context, WorkStarter starter) {
    this.context = context;
    this.starter = starter;
  }

  @Override
  public void start() {
    starter.workMayRun = true;
  }

  /**
   * Spring must not start this bean, because that would also start its dependencies. They are
   * declared only so that this bean stops first.
   */
  @Override
  public boolean isAutoStartup() {
    return false;
  }

  /** Blocks, because Spring would stop the rest of this phase during an asynchronous stop. */
  @Override
  public void stop() {
    starter.workMayRun = false;
    List<RunningWork> providers = ownProviders();
    for (RunningWork provider : providers) {
      Subscription mark = provider.markStopping();
      starter.resumptions.add(mark::close);
      atDestruction.add(mark);
    }
    List<WorkBean> beans = WorkBean.in(context.getBeanFactory());
    Set<ShutdownGrace> ofBeans = beans.stream().map(WorkBean::grace).collect(Collectors.toSet());
    List<Handle> others =
        providers.stream()
            .flatMap(provider -> provider.recipes().stream())
            .flatMap(start -> start.handle().stream())
            .filter(handle -> !ofBeans.contains(WorkBean.of(handle).grace()))
            .toList();
    List<Stopping> stopping = new ArrayList<>();
    beans.forEach(work -> stopping.add(Stopping.of(work)));
    for (Handle handle : others) {
      boolean wasStarted = handle.starts().isStarted();
      stopping.add(Stopping.of(WorkBean.of(handle)));
      if (wasStarted) {
        starter.resumptions.add(handle.starts().restartUnlessUsed());
      }
    }
    await(stopping);
  }

  /** The recipes of a shared provider may be another context's, so only its last one stops them. */
  private List<RunningWork> ownProviders() {
    return ContextWork.ofProviders(context.getBeanFactory()).stream()
        .filter(provider -> Users.of(provider).stream().allMatch(this::equals))
        .toList();
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof LeaseProvider provider
        && ContextWork.hasSingletonScope(context.getBeanFactory(), name)) {
      RunningWork.of(provider)
          .map(Users::of)
          .ifPresent(users -> {
            users.add(this);
            atDestruction.add(() -> users.remove(this));
          });
    }
    return bean;
  }

  /** The contexts that use one provider. */
  private record Users(Set<WorkStopper> contexts) {
    static Set<WorkStopper> of(RunningWork work) {
      return work.shared(Users.class, () -> new Users(ConcurrentHashMap.newKeySet())).contexts;
    }
  }

  private record Stopping(WorkBean work, CompletableFuture<Void> stopped) {

    static Stopping of(WorkBean work) {
      Optional<CompletableFuture<Void>> otherTasks = work.grace().exemptCaller();
      work.grace().beforeBlockingStop();
      // A mock returns null, or a mock of a stage, which would never complete.
      CompletableFuture<Void> all =
          work.stop().get() instanceof CompletableFuture<Void> stopped
              ? stopped.toCompletableFuture()
              : CompletableFuture.completedFuture(null);
      return new Stopping(work, otherTasks.orElse(all));
    }
  }

  private void await(List<Stopping> stopping) {
    ShutdownBudget budget = ShutdownBudget.of(context.getEnvironment());
    var all = Futures.allOf(stopping.stream().map(Stopping::stopped));
    if (!budget.awaitStop(all, stopping.stream().map(it -> it.work().grace()).toList())) {
      LOG.warn(
          "The tasks of {} have not stopped and released their leases within {}, so the other beans stop now; make the tasks end on cancellation, or raise {}",
          stopping.stream()
              .filter(it -> !it.stopped().isDone())
              .map(it -> it.work().name())
              .limit(NAMES_MAX)
              .toList(),
          DurationText.of(budget.timeout()),
          ShutdownBudget.PROPERTY);
    }
  }

  /** Stops the recipes that start during the close, as in a last request, under closing beans. */
  private void stopLateRecipes() {
    for (RunningWork provider : ownProviders()) {
      atDestruction.add(provider.rejectRecipes());
    }
  }

  /** A provider that outlives the context must serve the next one. */
  @Override
  public void destroy() {
    atDestruction.forEach(Subscription::close);
  }

  @Override
  public boolean isRunning() {
    return starter.workMayRun;
  }

  /** Leaves out the beans that are created later, such as those of a request. */
  @Override
  public boolean requiresDestruction(Object bean) {
    return !starter.isRunning() && isRunning();
  }

  /**
   * A failed refresh can destroy the beans without an event or a lifecycle phase. Only the call
   * stack tells that from the destruction of a single bean, which must not stop the work.
   */
  @Override
  public void postProcessBeforeDestruction(Object bean, String name) {
    if (isRunning()
        && StackWalker.getInstance()
            .walk(calls ->
                calls.anyMatch(call -> call.getMethodName().equals("destroySingletons")))) {
      stopLateRecipes();
      stop();
    }
  }

  /** Spring's schedulers reject tasks from this event on, which precedes the lifecycle phases. */
  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (context.equals(event.getApplicationContext())) {
      DestructionOrder.providersAfterExecutors(context.getBeanFactory());
      stopLateRecipes();
      if (isRunning()) {
        starter.stop();
        stop();
      }
    }
  }

  /** Precedes the listeners that have no order, such as those schedulers. */
  @Override
  public int getOrder() {
    return Ordered.LOWEST_PRECEDENCE - 1;
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }
}
