package io.leasehold.raft.internal.remote;

/**
 * A client's state and time budgets, from which its next connection attempt is chosen.
 *
 * @param budgetNanos the time from which {@link FailoverBudget} derives its delays
 * @param idleBudgetNanos the same, with twice the cap
 * @param claimNanos the time in which a grant or queue position needs a renewal; {@link
 *     Long#MAX_VALUE} if there is none to save
 * @param spreadNanos the member's {@linkplain MemberStream#spreadNanos measure} of its clients
 * @param responsive whether the selected member responds
 */
record Situation(
    FailoverState state,
    long budgetNanos,
    long idleBudgetNanos,
    long claimNanos,
    long spreadNanos,
    boolean responsive) {}
