/**
 * The transport of a remote client: member selection, failover and subscriptions. No I/O.
 *
 * <p>{@code MemberSelector} decides when to leave a member, and {@code MemberSearch} finds the
 * next.
 *
 * <p>{@code FailoverBudget} derives the delays from the time until the nearest deadline, and {@code
 * FailoverPolicy} turns them into pauses. The budget is capped at 4.8 s, or at 2.4 s while a call
 * waits. In a large fleet, a client without leases has at least twice the spread, up to 19 s.
 *
 * <p>A round of connection attempts lasts a third of the budget. During an outage or a wait for a
 * quorum, it lasts 2.4 s, or up to eight spreads after timeouts. A new client waits 1.6 s before
 * its third attempt, and 6.4 s before each further one. After refusals, the pause starts at a
 * twelfth of the budget, and doubles up to the length of a round. A holder backs off from busy or
 * full members for at most a third of the time until its deadline, but the backoff from full
 * members is never shortened below the spread. Backoffs are drawn from the upper half of their
 * length.
 *
 * <p>A batch without a response is repeated no sooner than the spread or half of the time until the
 * deadline. A rejected renewal is retried after an eighth of the spread, but within a third of the
 * budget. The interval between the pings for an overdue request never shrinks.
 */
@NullMarked
package io.leasehold.raft.internal.remote;

import org.jspecify.annotations.NullMarked;
