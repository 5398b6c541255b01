package io.leasehold.bench.compare;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A caller that takes an unused name for each acquire. Calls must not overlap. */
final class NewNames implements Contender {

  private final String prefix;
  private final Function<String, Contender> contenders;
  private long count;
  private Contender current;

  NewNames(String prefix, Function<String, Contender> contenders) {
    this.prefix = prefix;
    this.contenders = contenders;
    // Creating a contender now keeps the connection setup out of the measured round.
    this.current = contenders.apply(prefix);
  }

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
    return current.release();
  }

  private Contender next() {
    current = contenders.apply(prefix + count++);
    return current;
  }
}
