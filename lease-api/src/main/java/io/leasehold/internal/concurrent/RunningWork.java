package io.leasehold.internal.concurrent;

import static java.util.Objects.requireNonNull;

import io.leasehold.LeaseProvider;
import io.leasehold.Subscription;
import io.leasehold.internal.text.DurationFormat;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The work of one provider that must stop before its leases end: its running recipes, and the other
 * actions of {@link LeaseProvider#beforeClose}. The provider's close, the JVM's exit and Spring all
 * find the work here, however it was started. Thread-safe.
 */
public final class RunningWork {

  /** Fits the 30 s that Spring and Kubernetes allow by default. */
  public static final Duration DEFAULT_GRACE = Duration.ofSeconds(20);

  /** The default limit of ticks that a provider runs at once. */
  public static final int DEFAULT_TICKS_MAX = 256;

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(RunningWork.class);

  private final Object lock = new Object();
  private final Set<Entry> entries = new LinkedHashSet<>();
  private final List<Consumer<RunningRecipe>> observers = new CopyOnWriteArrayList<>();
  private final AtomicLong limitNanos = new AtomicLong();
  private @Nullable CompletableFuture<Void> stopped;
  private int recipesInRealTime;
  private Subscription exit = () -> {};
  private final Set<Object> stops = new HashSet<>();
  private final Set<Object> rejections = ConcurrentHashMap.newKeySet();
  private long stoppingSinceNanos;
  private final Map<Class<?>, Object> shared = new ConcurrentHashMap<>();
  private final int ticksMax;

  /** Whether the JVM's exit closes the provider, so that no stopped recipe keeps its lease. */
  volatile boolean closesAtExit;

  public RunningWork() {
    this(DEFAULT_TICKS_MAX);
  }

  public RunningWork(int ticksMax) {
    this.ticksMax = ticksMax;
  }

  /** Returns how many ticks of its jobs the provider runs at once. */
  public int ticksMax() {
    return ticksMax;
  }

  /** Returns the object of this type that the provider's recipes share, and creates it once. */
  public <T> T shared(Class<T> type, Supplier<T> create) {
    return type.cast(shared.computeIfAbsent(type, _ -> create.get()));
  }

  /**
   * Returns a provider's work, or empty for a third-party provider or a mock. It asks through
   * {@link LeaseProvider#beforeClose}, which a decorator forwards, unlike a new method.
   */
  public static Optional<RunningWork> of(LeaseProvider provider) {
    Action probe = new Action(null);
    Optional.ofNullable(provider.beforeClose(probe)).ifPresent(Subscription::close);
    return Optional.ofNullable(probe.work);
  }

  /** Makes a recipe part of its provider's work, until the result is closed. */
  public static Subscription add(LeaseProvider provider, RunningRecipe recipe) {
    Action action = new Action(recipe);
    Subscription added = provider.beforeClose(action);
    if (action.work != null) {
      return added;
    }
    Subscription atExit = new RunningWork().add(action); // The exit waits with any provider.
    return () -> {
      atExit.close();
      added.close();
    };
  }

  /** Registers a stop action. It runs immediately if {@link #begin()} was already called. */
  public Subscription add(Supplier<? extends CompletionStage<?>> stop) {
    RunningRecipe recipe = null;
    if (stop instanceof Action action) {
      action.work = this;
      recipe = action.recipe;
    }
    Entry entry = new Entry(requireNonNull(stop, "stop"), recipe);
    boolean closing;
    synchronized (lock) {
      closing = stopped != null;
      if (!closing && entries.add(entry) && entry.inRealTime && recipesInRealTime++ == 0) {
        exit = JvmExit.registerBlocking(this::finishRecipes);
      }
    }
    Optional<RunningRecipe.Handle> handle =
        Optional.ofNullable(recipe).flatMap(RunningRecipe::handle);
    if (closing) {
      entry.stop();
    } else if ((handle.isPresent() && !rejections.isEmpty())
        || (recipe != null && entry.inRealTime && recipe.stopsAtExit() && JvmExit.hasBegun())) {
      handle.ifPresent(it ->
          LOGGER.log(
              System.Logger.Level.WARNING,
              it.starts().name() + " does not start, because the application is shutting down"));
      entry.stop();
    } else if (recipe != null) {
      for (Consumer<RunningRecipe> observer : observers) {
        notify(observer, recipe);
      }
    }
    return () -> remove(entry);
  }

  /** An observer calls the application's meter registry, which must not keep work from starting. */
  private static void notify(Consumer<RunningRecipe> observer, RunningRecipe recipe) {
    try {
      observer.accept(recipe);
    } catch (RuntimeException e) {
      LOGGER.log(System.Logger.Level.WARNING, "Cannot register the meters of a recipe", e);
    }
  }

  private void remove(Entry entry) {
    synchronized (lock) {
      if (entries.remove(entry) && entry.inRealTime && --recipesInRealTime == 0) {
        exit.close();
      }
    }
  }

  private List<Entry> entries() {
    synchronized (lock) {
      return List.copyOf(entries);
    }
  }

  /** Returns the recipes that have started and not yet ended, oldest first. */
  public List<RunningRecipe> recipes() {
    return entries().stream().flatMap(entry -> Stream.ofNullable(entry.recipe)).toList();
  }

  /** Reports the {@link #recipes} and each later one, some possibly twice. */
  public Subscription observe(Consumer<RunningRecipe> observer) {
    observers.add(observer);
    recipes().forEach(recipe -> notify(observer, recipe));
    return () -> observers.remove(observer);
  }

  /** Ends each recipe that starts from now on before it runs a task, until the result is closed. */
  public Subscription rejectRecipes() {
    Object key = new Object();
    rejections.add(key);
    return () -> rejections.remove(key);
  }

  /** Raises the {@link #limit()} to at least the TTL of a lease, or the wait of a recipe. */
  public void allow(Duration time) {
    limitNanos.accumulateAndGet(time.toNanos(), Math::max);
  }

  /** Returns the timeout for stopping all work. */
  public Duration limit() {
    return Duration.ofNanos(limitNanos.get());
  }

  /** Records that all work is being stopped. Close the result if the work resumes. */
  public Subscription markStopping() {
    return markStopping(new Object());
  }

  /** Like {@link #markStopping()}, for an exit that leaves the provider open for other hooks. */
  void markExiting() {
    var _ = markStopping(JvmExit.class);
  }

  /** Returns whether a stop has begun that ends with the provider's close. */
  public boolean isClosing() {
    synchronized (lock) {
      return stops.stream().anyMatch(key -> !key.equals(JvmExit.class));
    }
  }

  private Subscription markStopping(Object key) {
    synchronized (lock) {
      if (stops.isEmpty()) {
        stoppingSinceNanos = System.nanoTime();
      }
      stops.add(key);
    }
    return () -> {
      synchronized (lock) {
        stops.remove(key);
      }
    };
  }

  /** Returns whether the provider's close, the JVM's exit or a framework is stopping the work. */
  public boolean isStopping() {
    synchronized (lock) {
      return !stops.isEmpty();
    }
  }

  /** Returns what is left of the longest grace of the stopping work, including a further one. */
  Duration stillNeeds(Duration further) {
    long elapsedNanos;
    synchronized (lock) {
      if (stops.isEmpty()) {
        return Duration.ZERO;
      }
      elapsedNanos = System.nanoTime() - stoppingSinceNanos;
    }
    return longest(
        Stream.concat(Stream.of(further), entries().stream().map(Entry::neededGrace))
            .map(grace -> grace.minusNanos(elapsedNanos)));
  }

  /** Returns the longest grace of the running tasks and ticks. */
  Duration graceOfTasks() {
    return longest(
        entries().stream()
            .filter(it -> it.recipe != null && it.recipe.runsTask())
            .map(Entry::neededGrace));
  }

  private static Duration longest(Stream<Duration> durations) {
    return durations.reduce(Duration.ZERO, BinaryOperator.maxBy(Comparator.naturalOrder()));
  }

  private void finishRecipes() {
    markExiting();
    new RecipesAtExit(recipes(), closesAtExit ? Stop.EXIT_WITH_CLOSE : Stop.EXIT).finish();
  }

  /**
   * Runs the stop actions, on the first call only. The result completes when all work has stopped,
   * and never fails.
   */
  public CompletableFuture<Void> begin() {
    CompletableFuture<Void> all;
    List<Entry> due;
    synchronized (lock) {
      if (stopped != null) {
        return stopped.copy();
      }
      all = new CompletableFuture<>();
      stopped = all;
      due = List.copyOf(entries);
    }
    var _ = markStopping();
    due.forEach(Entry::stop);
    var _ = Futures.allOf(due.stream().map(it -> it.ended)).thenRun(() -> all.complete(null));
    return all.copy();
  }

  /**
   * Calls {@link #begin()} and waits for up to {@link #limit()}. Concurrent callers also wait. An
   * interrupt is preserved and does not shorten the wait. A task does not wait for itself.
   */
  public void run() {
    recipes().stream()
        .filter(it -> it.task().filter(RunningTask::exemptCaller).isPresent())
        .forEach(it -> it.stop(Stop.TASK_CLOSES_PROVIDER));
    if (!Futures.awaitUninterruptibly(begin(), limit())) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "Work under a lease has not stopped within "
              + DurationFormat.exact(limit())
              + "; the provider is closed, and its leases are left to expire");
    }
  }

  /**
   * Returns whether {@link #begin()} was called and all registered work has stopped. If not, a
   * closing provider must leave its leases to expire instead of releasing them.
   */
  public boolean hasStopped() {
    synchronized (lock) {
      return stopped != null
          && stopped.isDone()
          && recipes().stream().noneMatch(RunningRecipe::isAbandoned);
    }
  }

  /** A stop action that learns which work it has reached. Without a recipe, it does nothing. */
  private static final class Action implements Supplier<CompletionStage<Void>> {
    private final @Nullable RunningRecipe recipe;
    private volatile @Nullable RunningWork work;

    Action(@Nullable RunningRecipe recipe) {
      this.recipe = recipe;
    }

    @Override
    public CompletionStage<Void> get() {
      if (recipe == null) {
        return CompletableFuture.completedStage(null);
      }
      var _ = recipe.stop(Stop.PROVIDER_CLOSE);
      return recipe.workEnded();
    }
  }

  /** A registration, compared by identity. */
  private static final class Entry {
    private final Supplier<? extends CompletionStage<?>> action;
    private final @Nullable RunningRecipe recipe;
    private final boolean inRealTime;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean stopping;

    Entry(Supplier<? extends CompletionStage<?>> action, @Nullable RunningRecipe recipe) {
      this.action = action;
      this.recipe = recipe;
      this.inRealTime = recipe != null && recipe.isInRealTime();
    }

    Duration neededGrace() {
      if (recipe != null) {
        return inRealTime ? recipe.neededGrace() : Duration.ZERO;
      }
      return stopping && !ended.isDone() ? DEFAULT_GRACE : Duration.ZERO;
    }

    void stop() {
      try {
        var _ = action.get().whenComplete((_, failure) -> end(failure));
        stopping = true;
      } catch (RuntimeException | Error failure) {
        end(failure);
      }
    }

    private void end(@Nullable Throwable failure) {
      if (failure != null) {
        LOGGER.log(System.Logger.Level.WARNING, "A beforeClose action failed", failure);
      }
      ended.complete(null);
    }
  }
}
