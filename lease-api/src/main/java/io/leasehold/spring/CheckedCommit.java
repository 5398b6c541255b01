package io.leasehold.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Commits with a {@link CommitCheck} as the last callback, and reports that check's failure. */
final class CheckedCommit implements TransactionSynchronization {

  private final CommitCheck check;
  private @Nullable RuntimeException rejection;

  private CheckedCommit(CommitCheck check) {
    this.check = check;
  }

  /** Call this after the work, so that the check follows the callbacks that the work added. */
  static CheckedCommit register(CommitCheck check) {
    CheckedCommit commit = new CheckedCommit(check);
    TransactionSynchronizationManager.registerSynchronization(commit);
    return commit;
  }

  @SuppressWarnings("ReferenceEquality") // recognizes the wrapper of this very rejection
  void run(PlatformTransactionManager manager) {
    try {
      manager.commit(check.transaction());
    } catch (RuntimeException failure) {
      if (rejection == null) {
        throw failure;
      }
      // If the rollback fails too, as on an ended session, Spring throws only that failure.
      if (failure.getCause() != rejection) {
        rejection.addSuppressed(failure);
      }
      throw rejection;
    }
  }

  @Override
  public void beforeCommit(boolean readOnly) {
    try {
      check.requireCommittable();
    } catch (RuntimeException failure) {
      rejection = failure;
      // Wrapped, because Spring does not roll back after a TransactionException.
      throw new IllegalStateException("The fenced transaction must not commit", failure);
    }
  }
}
