package io.leasehold.raft.spring;

import io.leasehold.internal.singleton.AbortWatch;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.interceptor.RollbackRuleAttribute;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/**
 * Makes {@code @Transactional} roll back after a checked exception of an aborted task. The task
 * then gets its own exception instead of {@link AbortListener}'s, which would hide an interrupt.
 * The rule also covers an interrupt that was still pending when the transaction began.
 */
final class AbortRollbackRule extends RollbackRuleAttribute {

  private static final long serialVersionUID = 1;

  /** The greatest depth that Spring accepts, so that the application's own rules win. */
  private static final int LAST_RESORT = Integer.MAX_VALUE - 1;

  private static final int NO_MATCH = -1;

  AbortRollbackRule() {
    // Rules with the same pattern are equal, so this one must not be an exception's name.
    super(AbortRollbackRule.class.getName());
  }

  @Override
  public int getDepth(Throwable exception) {
    return AbortWatch.isTaskAborted() && (exception instanceof InterruptedException || !hasJoined())
        ? LAST_RESORT
        : NO_MATCH;
  }

  /** The caller of such a method may handle the exception, and still commit a last checkpoint. */
  private static boolean hasJoined() {
    try {
      return !TransactionAspectSupport.currentTransactionStatus().isNewTransaction();
    } catch (NoTransactionException _) {
      return false; // Spring's interceptor is not the rule's only possible caller.
    }
  }
}
