package io.leasehold.partition;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.time.Timer;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** An application with partitions and a singleton, in types that all versions share. */
public interface Application {

  /** Stands for the singleton in {@link Task#work}. */
  int SINGLETON = -1;

  /** One run of a task. It ends 100 ms after its cancellation. */
  record Task(int work, long token, BooleanSupplier held, CompletableFuture<Void> ended) {}

  /** Starts an instance, and returns the action that shuts it down. */
  Runnable start(
      LeaseProvider leases,
      LeaseSettings settings,
      int count,
      Timer timer,
      SplittableRandom random,
      Consumer<Task> onStart);

  /** Returns the class loader of the recipes in use. */
  ClassLoader recipes();
}
