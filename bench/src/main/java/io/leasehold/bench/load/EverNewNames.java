package io.leasehold.bench.load;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A store whose contenders want another lease with every acquire, as for one job each. */
final class EverNewNames implements LoadTarget {

  private final LoadTarget store;
  private final AtomicLong used = new AtomicLong();

  EverNewNames(LoadTarget store) {
    this.store = store;
  }

  @Override
  public String name() {
    return store.name();
  }

  @Override
  public Contender contender(String lease, String owner) {
    return new Contender() {
      private @Nullable Contender last;

      @Override
      public CompletionStage<Boolean> acquire() {
        return next().acquire();
      }

      @Override
      public CompletionStage<Boolean> acquire(Duration maxWait) {
        return next().acquire(maxWait);
      }

      @Override
      public CompletionStage<?> release() {
        return requireNonNull(last, "nothing was acquired").release();
      }

      private Contender next() {
        last = store.contender(lease + "-" + used.incrementAndGet(), owner);
        return last;
      }
    };
  }

  @Override
  public List<Long> pids() {
    return store.pids();
  }

  @Override
  public void close() {
    store.close();
  }
}
