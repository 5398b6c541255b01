package io.leasehold;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The view of the whole store for observers and operators. Reads are linearizable: they see every
 * operation that completed before they were called. Stages fail with {@link
 * LeaseUnavailableException} when no majority answers in time. A name that no lease can have, a
 * null observer or a null reason is refused with an {@link InvalidLeaseArgumentException} by the
 * call itself. Safe for many threads.
 */
public interface LeaseInspector {

  /** The largest page that {@link #list(String, int)} returns. */
  int PAGE_SIZE_MAX = 10_000;

  /** The order of lease names across pages: by their UTF-8 bytes. */
  Comparator<String> NAME_ORDER =
      Comparator.comparing(name -> name.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

  /**
   * Every lease that is held or queued for, in the order of their names. The whole list is built in
   * memory; use {@link #list(String, int)} for a large store.
   */
  CompletionStage<List<LeaseStatus>> list();

  /**
   * Returns one page of leases in {@link #NAME_ORDER}. Each page is a separate linearizable read. A
   * lease that is held throughout a listing appears exactly once.
   *
   * @param after the last name of the previous page, or the empty string for the first page
   * @param limit the page size, from 1 to {@link #PAGE_SIZE_MAX}; a shorter page is the last
   */
  default CompletionStage<List<LeaseStatus>> list(String after, int limit) {
    checkPage(after, limit);
    return list()
        .thenApply(
            all ->
                all.stream()
                    .filter(lease -> NAME_ORDER.compare(lease.name(), after) > 0)
                    .sorted(Comparator.comparing(LeaseStatus::name, NAME_ORDER))
                    .limit(limit)
                    .toList());
  }

  /**
   * Validates the arguments of {@link #list(String, int)}, for implementations that override it.
   *
   * @throws InvalidLeaseArgumentException if one is invalid
   */
  static void checkPage(String after, int limit) {
    if (after == null) {
      throw new InvalidLeaseArgumentException(
          "after", "must not be null; pass an empty string for the first page");
    }
    if (limit < 1 || limit > PAGE_SIZE_MAX) {
      throw new InvalidLeaseArgumentException(
          "limit", "must be from 1 to " + PAGE_SIZE_MAX + ", but is " + limit);
    }
  }

  /** One lease; empty when it is free. */
  CompletionStage<Optional<LeaseStatus>> find(String name);

  /**
   * Tells an observer who holds a lease now and then each change, in order. The first events are
   * {@link LeaseEvent.Kind#CURRENT} ones, or {@link LeaseEvent.Kind#FREE}; after falling behind, or
   * reconnecting, they come again, so the last state always arrives. The observer runs on the
   * callback executor, one event at a time; one that throws is logged, and is told of the events to
   * come.
   */
  Subscription watch(String name, Consumer<LeaseEvent> observer);

  /**
   * As {@link #watch(String, Consumer)}, for all leases. It begins with those that are held; none
   * of them held, it begins with the first change.
   */
  Subscription watchAll(Consumer<LeaseEvent> observer);

  /**
   * Ends a hold on an operator's behalf, safely: from now on no renewal counts, the holder is told
   * at once ({@link LeaseLost.Reason#REVOKED}), and the lease is free as soon as the holder's
   * process has confirmed, or when the time to live has run out.
   *
   * @param expectedToken the hold that is meant; another one is left alone
   * @param reason one sentence for the holder's log, of at most 1,000 characters and without line
   *     ends
   * @return completes with whether that hold was there to be revoked, also when it has been revoked
   *     before and still runs out; true does not mean that the lease is free yet. Fails with {@link
   *     LeaseUnavailableException} when it certainly had no effect and with {@link
   *     LeaseIndeterminateException} when it may have had one
   */
  CompletionStage<Boolean> revoke(String name, long expectedToken, String reason);

  /**
   * As {@link #revoke}, but frees the lease at once, while its holder may still believe in it for
   * the rest of its local deadline. <b>Unsafe</b>: only the fencing token excludes the old holder
   * for that time.
   */
  CompletionStage<Boolean> revokeUnsafely(String name, long expectedToken, String reason);
}
