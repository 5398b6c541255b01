package io.leasehold.raft.spring;

import io.leasehold.internal.singleton.ShutdownGrace;
import io.leasehold.internal.text.DurationText;
import io.leasehold.store.logging.QueuedLogger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/**
 * Stops the {@link WorkBean}s before all other lifecycle beans. Unlike {@link WorkStarter}, it is
 * running from its creation, so that a failed refresh also stops the beans that started themselves.
 */
final class WorkStopper
    implements SmartLifecycle,
        ApplicationListener<ContextClosedEvent>,
        DestructionAwareBeanPostProcessor,
        Ordered {

  static final String NAME = "leaseholdWorkStopper";

  private static final QueuedLogger LOG = QueuedLogger.of(WorkStopper.class);

  private final ConfigurableApplicationContext context;
  private final WorkStarter starter;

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
    Map<String, CompletableFuture<Void>> stopping = new LinkedHashMap<>();
    List<ShutdownGrace> graces = new ArrayList<>();
    for (WorkBean work : WorkBean.in(context.getBeanFactory())) {
      graces.add(work.grace());
      work.grace().beforeBlockingStop();
      // A mock returns null, or a mock of a stage, which would never complete.
      if (work.stop().get() instanceof CompletableFuture<Void> stopped) {
        stopping.put(work.name(), stopped.toCompletableFuture());
      }
    }
    ShutdownBudget budget = ShutdownBudget.of(context.getEnvironment());
    var all = CompletableFuture.allOf(stopping.values().toArray(CompletableFuture<?>[]::new));
    if (!budget.awaitStop(all, graces)) {
      stopping.values().removeIf(CompletableFuture::isDone);
      LOG.warn(
          "Beans {} have not stopped their tasks and released their leases within {}, so the other beans stop now; make the tasks end on cancellation, or raise {}",
          stopping.keySet(),
          DurationText.of(budget.timeout()),
          ShutdownBudget.PROPERTY);
    }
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
      stop();
    }
  }

  /** Spring's schedulers reject tasks from this event on, which precedes the lifecycle phases. */
  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (context.equals(event.getApplicationContext())) {
      DestructionOrder.providersAfterExecutors(context.getBeanFactory());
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
