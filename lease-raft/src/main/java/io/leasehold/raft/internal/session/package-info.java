/**
 * The client's session: batching, retries, renewal and reconciliation. Start at {@code
 * SessionClient}.
 */
@NullMarked
package io.leasehold.raft.internal.session;

import org.jspecify.annotations.NullMarked;
