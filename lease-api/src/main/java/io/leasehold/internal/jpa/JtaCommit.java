package io.leasehold.internal.jpa;

import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import org.springframework.transaction.jta.JtaTransactionManager;

/**
 * Runs a check inside a JTA commit. JPA flushes there, after all of Spring's callbacks.
 *
 * <p>Load this class only if the JTA API is present.
 */
public final class JtaCommit {

  private JtaCommit() {}

  /**
   * Adds a check to this thread's transaction, which rolls back if the check throws. Does nothing
   * if the transaction can no longer commit, or if the manager has only a {@code UserTransaction}.
   */
  public static void beforeCompletion(JtaTransactionManager spring, Runnable check) {
    TransactionSynchronizationRegistry registry = spring.getTransactionSynchronizationRegistry();
    TransactionManager manager = spring.getTransactionManager();
    try {
      if (registry != null) {
        // Interposed synchronizations run after all others.
        registry.registerInterposedSynchronization(new BeforeCompletion(check));
      } else if (manager != null && manager.getTransaction() != null) {
        // JTA leaves the order open, but Atomikos keeps that of the registrations.
        manager.getTransaction().registerSynchronization(new BeforeCompletion(check));
      }
    } catch (RollbackException | IllegalStateException | SystemException _) {
      // The transaction is marked for rollback or has timed out, or its manager has failed.
      // The commit reports that with the exception that the application expects.
    }
  }
}
