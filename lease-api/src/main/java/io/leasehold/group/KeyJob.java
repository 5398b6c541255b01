package io.leasehold.group;

import io.leasehold.internal.job.GroupKey;
import io.leasehold.singleton.Singleton;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The job of one key on this instance. It logs neither its start nor its stop. Thread-safe. */
final class KeyJob<T> implements GroupKey {

  final String key;
  final Singleton job;

  /** The latest entry with the revision of the first. */
  volatile Listing.Entry<T> entry;

  private final String group;
  private final SourceReader<T> reader;
  private final GroupLog log;

  KeyJob(
      String key,
      Listing.Entry<T> first,
      GroupPlan<T> plan,
      RandomGenerator random,
      SourceReader<T> reader,
      GroupLog log) {
    this.key = key;
    this.entry = first;
    this.group = plan.names().group();
    this.reader = reader;
    this.log = log;
    Singleton.Builder builder = plan.job().apply(key).random(random).listener(this);
    this.job =
        plan.withTask()
            .apply(first.schedule().applyTo(builder, () -> entry.schedule()), () -> entry.item());
  }

  /** A job that arrives as failing first gets an attempt on this instance. */
  boolean failsHere() {
    return job.statistics().failing() && job.statistics().taskFailures() > 0;
  }

  /** Returns whether the latest acquire has failed, as beyond a client's limit of leases. */
  boolean isRefused() {
    return job.state() == Singleton.State.RESTING && job.statistics().waiting();
  }

  boolean isPaused() {
    return job.statistics().pausedSince().isPresent();
  }

  @Override
  public String group() {
    return group;
  }

  @Override
  public CompletionStage<Boolean> isListedByNextRead() {
    return reader.nextSuccess().handle((next, _) -> next != null && next.get(key) != null);
  }

  @Override
  public void acquireFailed(Throwable cause) {
    log.jobFailed(key, "cannot compete for its lease, and retries", cause);
  }

  @Override
  public void cancelled(String why) {}

  @Override
  public void stuck(Duration ttl) {
    log.stuck(key, ttl);
  }

  @Override
  public void ended(boolean cancelled, @Nullable Throwable cause) {
    if (cause != null) {
      log.jobFailed(key, "has failed, and releases its lease", cause);
    }
  }

  @Override
  public void releaseFailed(Throwable cause) {
    log.jobFailed(key, "has no confirmation of its release", cause);
  }
}
