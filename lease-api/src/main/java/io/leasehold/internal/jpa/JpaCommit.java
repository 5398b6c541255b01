package io.leasehold.internal.jpa;

import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.dao.DataAccessException;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * The commit of a JPA transaction. It flushes after all of Spring's callbacks, so its statements
 * can wait for a row lock after their checks. Call {@link #flushEarly} and then {@link
 * #afterFlush}, on the transaction's thread.
 */
public final class JpaCommit {

  private static final boolean HAS_JPA =
      arePresent(
          "jakarta.persistence.EntityManager", "org.springframework.orm.jpa.EntityManagerHolder");
  private static final boolean HAS_HIBERNATE =
      HAS_JPA && arePresent("org.hibernate.Transaction", "jakarta.transaction.Synchronization");

  private final TransactionStatus transaction;
  private final Optional<HibernateCommit> hibernate;

  private JpaCommit(TransactionStatus transaction, Optional<HibernateCommit> hibernate) {
    this.transaction = transaction;
    this.hibernate = hibernate;
  }

  /** For a transaction that a JPA manager has just begun, if a decorator may hide the manager. */
  public static JpaCommit justBegun(TransactionStatus transaction) {
    return new JpaCommit(transaction, HAS_HIBERNATE ? HibernateCommit.current() : Optional.empty());
  }

  /** Empty unless the resource factory of the transaction's manager is JPA's or Hibernate's. */
  public static Optional<JpaCommit> of(TransactionStatus transaction, Object resourceFactory) {
    return HAS_JPA
            && TransactionSynchronizationManager.getResource(resourceFactory)
                instanceof EntityManagerHolder context
        ? Optional.of(
            new JpaCommit(
                transaction, HAS_HIBERNATE ? HibernateCommit.of(context) : Optional.empty()))
        : Optional.empty();
  }

  /** If so, the commit silently rolls back and runs no check. Hibernate's manager cannot tell. */
  public boolean isRollbackOnly() {
    return hibernate.isPresent() && hibernate.get().isRollbackOnly();
  }

  /**
   * Flushes a writing transaction of a provider other than Hibernate, because JPA has no callback
   * inside the commit. Like a commit, this fails only with Spring's exceptions.
   */
  public void flushEarly() {
    if (hibernate.isEmpty() && !transaction.isReadOnly() && !transaction.isRollbackOnly()) {
      try {
        transaction.flush();
      } catch (DataAccessException translated) {
        throw translated;
      } catch (RuntimeException failure) {
        throw new TransactionSystemException("Could not commit JPA transaction", failure);
      }
    }
  }

  /** Runs a check inside Hibernate's commit, and immediately for another provider. */
  public void afterFlush(Runnable check) {
    if (hibernate.isPresent()) {
      hibernate.get().afterFlush(check);
    } else {
      check.run();
    }
  }

  private static boolean arePresent(String... classes) {
    return Stream.of(classes)
        .allMatch(name -> ClassUtils.isPresent(name, JpaCommit.class.getClassLoader()));
  }
}
