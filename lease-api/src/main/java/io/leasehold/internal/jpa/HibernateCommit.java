package io.leasehold.internal.jpa;

import java.util.List;
import java.util.Optional;
import org.hibernate.Transaction;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs a task inside Hibernate's commit, after its flush and its last statements, such as those of
 * Envers. If the task throws, Hibernate rolls back.
 *
 * <p>An earlier flush of our own would not do. Hibernate would flush again, and so update an entity
 * twice if a converted attribute lacks {@code equals}.
 *
 * <p>Load this class only if Hibernate and spring-orm are present.
 */
record HibernateCommit(Transaction transaction) {

  /** Finds the transaction that has just begun. Empty for another provider, or several contexts. */
  static Optional<HibernateCommit> current() {
    List<EntityManagerHolder> contexts =
        TransactionSynchronizationManager.getResourceMap().values().stream()
            .filter(EntityManagerHolder.class::isInstance)
            .map(EntityManagerHolder.class::cast)
            .filter(EntityManagerHolder::isSynchronizedWithTransaction)
            .toList();
    return contexts.size() == 1 ? of(contexts.getFirst()) : Optional.empty();
  }

  /** Empty for another provider. */
  static Optional<HibernateCommit> of(EntityManagerHolder context) {
    return context.getEntityManager().getTransaction() instanceof Transaction hibernate
        ? Optional.of(new HibernateCommit(hibernate))
        : Optional.empty();
  }

  boolean isRollbackOnly() {
    return transaction.getRollbackOnly();
  }

  void afterFlush(Runnable task) {
    transaction.registerSynchronization(new BeforeCompletion(task));
  }
}
