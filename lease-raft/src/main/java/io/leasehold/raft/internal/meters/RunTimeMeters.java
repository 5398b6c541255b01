package io.leasehold.raft.internal.meters;

import io.leasehold.Subscription;
import io.leasehold.internal.time.Periodic;
import io.leasehold.internal.time.TimerUse;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The meters of the recipes of one kind that start at run time. The first names get their own
 * series, and all later ones share one, unless they are failing. Instances can differ in which
 * names those are, so there are only {@linkplain RecipeKind#local local} meters. Thread-safe.
 */
public final class RunTimeMeters<T> implements AutoCloseable {

  /** The number of names that ever get their own series. */
  public static final int NAMES_MAX = 100;

  /** The number of later recipes that have their own series at a time, because they are failing. */
  public static final int FAILING_MAX = 100;

  /** Ten minutes. A failing job moves among the instances, and fails only on its holder. */
  private static final int HEALTHY_REVIEWS = 60;

  /** The tag's value for all other names. */
  public static final String OTHERS = "(others)";

  private final RecipeKind<T> kind;
  private final MeterRegistry registry;
  private final Set<String> names = new HashSet<>();
  private final Map<String, RecipeMeters<T>> series = new HashMap<>();
  private final Set<Later> laterRecipes = new LinkedHashSet<>();
  private @Nullable Subscription reviews;
  private boolean closed;

  public RunTimeMeters(RecipeKind<T> kind, MeterRegistry registry) {
    this.kind = kind;
    this.registry = registry;
  }

  /**
   * Reports a recipe until the result is closed, unless its name already has other meters.
   *
   * @param timers supplies a timer on the recipe's time
   */
  public synchronized Subscription add(T recipe, Supplier<TimerUse> timers) {
    String name = kind.name().apply(recipe);
    if (closed || isApplications(name)) {
      return () -> {};
    }
    if (names.contains(name) || names.size() < NAMES_MAX) {
      names.add(name);
      return report(recipe, name);
    }
    if (reviews == null) {
      TimerUse use = timers.get();
      Periodic periodic =
          new Periodic(use.timer(), RecipeMeters.REVIEW_INTERVAL, this::review).start();
      reviews =
          () -> {
            periodic.cancel();
            use.close().run();
          };
    }
    Later later = new Later(recipe);
    laterRecipes.add(later);
    return () -> remove(later);
  }

  private boolean isApplications(String label) {
    return !series.containsKey(label) && isRegistered("starts", label);
  }

  private synchronized void remove(Later later) {
    if (laterRecipes.remove(later)) {
      later.reported.close();
    }
    if (laterRecipes.isEmpty()) {
      endReviews();
    }
  }

  private void endReviews() {
    if (reviews != null) {
      reviews.close();
      reviews = null;
    }
  }

  /** Gives failing recipes their own series, so that one alert does not hide the next failure. */
  private synchronized void review() {
    long separate = laterRecipes.stream().filter(it -> it.reviewsLeft > 0).count();
    for (Later later : laterRecipes) {
      if (!kind.failing().test(later.recipe)) {
        if (later.reviewsLeft > 0 && --later.reviewsLeft == 0) {
          later.moveTo(OTHERS);
        }
      } else if (later.reviewsLeft > 0) {
        later.reviewsLeft = HEALTHY_REVIEWS;
      } else if (separate++ < FAILING_MAX) {
        later.reviewsLeft = HEALTHY_REVIEWS;
        later.moveTo(kind.name().apply(later.recipe));
      }
    }
  }

  /** A recipe whose name is not among the first. */
  private final class Later {
    private final T recipe;
    private Subscription reported;

    /** Zero while it is part of {@link #OTHERS}. */
    private int reviewsLeft;

    Later(T recipe) {
      this.recipe = recipe;
      this.reported = report(recipe, OTHERS);
    }

    void moveTo(String label) {
      reported.close();
      reported = () -> {}; // The registry may reject the new meters.
      reported = report(recipe, label);
    }
  }

  private Subscription report(T recipe, String label) {
    RecipeMeters<T> meters = series.get(label);
    if (closed || isApplications(label)) {
      return () -> {};
    }
    Subscription member;
    if (meters == null) {
      meters = kind.registerLocal(recipe, registry, Tags.of(kind.tag(), label));
      series.put(label, meters);
      member = meters.first();
    } else {
      member = meters.add(recipe);
      kind.local().accept(meters, recipe); // This may be the first job among plain singletons.
    }
    return () -> remove(label, member);
  }

  private boolean isRegistered(String meter, String label) {
    return registry.find(kind.prefix() + meter).tag(kind.tag(), label).meter() != null;
  }

  private synchronized void remove(String label, Subscription member) {
    if (isRegistered(kind.comparedName(), label)) {
      series.remove(label); // The application has registered the same meters, and will remove them.
      return;
    }
    member.close();
    RecipeMeters<T> meters = series.get(label);
    if (meters != null && meters.isEmpty()) {
      series.remove(label);
      meters.close();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    endReviews();
    laterRecipes.clear();
    series.values().forEach(RecipeMeters::close);
    series.clear();
  }
}
