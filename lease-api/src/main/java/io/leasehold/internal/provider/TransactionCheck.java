package io.leasehold.internal.provider;

import io.leasehold.Lease;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.internal.text.Quoted;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Rejects an exclusive lock inside a writing Spring transaction, where it would be released before
 * the commit. Deferring the release instead could deadlock with the transaction's row locks. Does
 * nothing without Spring. Thread-safe.
 */
public final class TransactionCheck {

  private static final boolean HAS_SPRING = hasSpring();

  private static final LeaseSettings PROBE =
      LeaseSettings.of("never-acquired", "transaction-check", LeaseLimits.TTL_MIN);

  /** The exempt providers and their clients, by identity. A lock's lease shows only the client. */
  private static final List<Exemption> EXEMPTIONS = new CopyOnWriteArrayList<>();

  private static final class Exemption {
    final LeaseProvider provider;
    final @Nullable Object client;

    Exemption(LeaseProvider provider) {
      this.provider = provider;
      this.client = clientOf(provider);
    }
  }

  private TransactionCheck() {}

  /** Allows the locks of one provider and of its decorators, until the result is closed. */
  public static Subscription exempt(LeaseProvider provider) {
    Exemption exemption = new Exemption(provider);
    EXEMPTIONS.add(exemption);
    return () -> EXEMPTIONS.remove(exemption);
  }

  /** Throws {@link IllegalStateException} if this thread must not lock the given name now. */
  public static void beforeLocking(LeaseProvider provider, String name) {
    if (isInWritingTransaction() && !isExempt(provider, clientOf(provider))) {
      throw rejection(name);
    }
  }

  /** Like {@link #beforeLocking(LeaseProvider, String)}, for a lock that has only its lease. */
  public static void beforeLocking(Lease lease) {
    if (isInWritingTransaction() && !isExempt(null, clientOf(lease))) {
      LeaseSettings settings = Lockable.settingsOf(lease);
      if (settings != null) { // a mock locks nothing
        throw rejection(settings.name());
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // A proxy that forwards equals is not equal to itself.
  private static boolean isExempt(@Nullable LeaseProvider provider, @Nullable Object client) {
    return EXEMPTIONS.stream()
        .anyMatch(it -> it.provider == provider || (client != null && it.client == client));
  }

  private static @Nullable Object clientOf(LeaseProvider provider) {
    try {
      return clientOf(provider.lease(PROBE));
    } catch (RuntimeException _) {
      return null; // It is closed or a mock, or a decorator rejects the name.
    }
  }

  private static @Nullable Object clientOf(Lease lease) {
    Lockable state = Lockable.behind(lease);
    return state == null ? null : state.client();
  }

  /**
   * A transaction still counts as active in an after-commit listener, but its synchronization has
   * ended by then. A lock there is no safe way to write, because a transactional method joins the
   * finished transaction. It is allowed, because Spring would only log the rejection and skip the
   * listener's work. The JVM resolves Spring's class only when one of these calls runs.
   */
  private static boolean isInWritingTransaction() {
    return HAS_SPRING
        && TransactionSynchronizationManager.isActualTransactionActive()
        && TransactionSynchronizationManager.isSynchronizationActive()
        && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
  }

  private static boolean hasSpring() {
    try {
      var _ = TransactionSynchronizationManager.isActualTransactionActive();
      return true;
    } catch (NoClassDefFoundError _) {
      return false;
    }
  }

  private static IllegalStateException rejection(String name) {
    return new IllegalStateException(
        "A lock inside a writing transaction is released before the commit, so the next holder could overwrite the update: %s; take the lock around the transaction, outside @Transactional. To lock after the commit, do so once the transactional method has returned, or in an @Async listener under @EnableAsync. If the lock guards none of the transaction's data, set leasehold.locks.allow-in-transaction=true, or pass allowInTransaction to a registry's constructor (docs/locks.md, Transactions)"
            .formatted(Quoted.text(name)));
  }
}
