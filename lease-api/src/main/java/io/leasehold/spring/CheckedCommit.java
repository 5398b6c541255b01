package io.leasehold.spring;

import io.leasehold.internal.jpa.JpaCommit;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Commits with a {@link CommitCheck} after the last callback and flush, and reports that check's
 * failure. Create it before the work. Register it afterwards, so that it follows the work's
 * callbacks.
 */
final class CheckedCommit implements TransactionSynchronization {

  private final CommitCheck check;
  private final Optional<JpaCommit> jpa;
  private @Nullable RuntimeException rejection;

  CheckedCommit(CommitCheck check) {
    this.check = check;
    // A JDBC manager would flush persistence contexts that have no transaction, and fail.
    this.jpa =
        check.shared().belongsToJpa()
            ? Optional.of(JpaCommit.justBegun(check.transaction()))
            : Optional.empty();
  }

  void run(PlatformTransactionManager manager) {
    try {
      manager.commit(check.transaction());
    } catch (RuntimeException failure) {
      if (rejection == null) {
        throw failure;
      }
      // If the rollback fails too, as on an ended session, Spring throws only that failure.
      if (Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
          .noneMatch(rejection::equals)) {
        rejection.addSuppressed(failure);
      }
      throw rejection;
    }
  }

  @Override
  public void beforeCommit(boolean readOnly) {
    if (jpa.isEmpty()) {
      require(check::requireCommittable);
      return;
    }
    JpaCommit commit = jpa.get();
    require(check::admitAgain); // A failed flush would hide the cause.
    require(() -> check.rejectIfMarked(commit.isRollbackOnly()));
    require(commit::flushEarly);
    commit.afterFlush(() -> require(check::requireCommittable));
  }

  private void require(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException failure) {
      rejection = failure;
      // Wrapped, because Spring does not roll back after a TransactionException.
      throw new IllegalStateException("The fenced transaction must not commit", failure);
    }
  }
}
