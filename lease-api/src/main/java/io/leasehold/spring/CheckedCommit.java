package io.leasehold.spring;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.util.ClassUtils;

/**
 * Commits with a {@link CommitCheck} after the last callback and flush, and reports that check's
 * failure. Create it before the work. Register it afterwards, so that it follows the work's
 * callbacks.
 */
final class CheckedCommit implements TransactionSynchronization {

  private static final boolean HAS_HIBERNATE =
      Stream.of(
              "org.hibernate.Transaction",
              "jakarta.transaction.Synchronization",
              "org.springframework.orm.jpa.EntityManagerHolder")
          .allMatch(name -> ClassUtils.isPresent(name, CheckedCommit.class.getClassLoader()));

  private final CommitCheck check;
  private final Optional<HibernateCommit> hibernate;
  private @Nullable RuntimeException rejection;

  CheckedCommit(CommitCheck check) {
    this.check = check;
    this.hibernate =
        HAS_HIBERNATE && check.shared().belongsToJpa()
            ? HibernateCommit.current()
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
    // A JDBC manager would flush persistence contexts that have no transaction, and fail.
    if (check.shared().belongsToJpa()) {
      require(check::admitAgain); // A failed flush would hide the cause.
      if (hibernate.isPresent()) {
        require(() -> check.rejectIfMarked(hibernate.get().isRollbackOnly()));
        hibernate.get().afterFlush(() -> require(check::requireCommittable));
        return;
      }
      require(this::flushAnotherProvider);
    }
    require(check::requireCommittable);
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

  /** Like a commit, this fails only with Spring's exceptions. */
  private void flushAnotherProvider() {
    try {
      check.transaction().flush();
    } catch (DataAccessException translated) {
      throw translated;
    } catch (RuntimeException failure) {
      throw new TransactionSystemException("Could not commit JPA transaction", failure);
    }
  }
}
