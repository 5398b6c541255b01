/**
 * The client's session: batching, retries, renewal and reconciliation. Start at {@code
 * SessionClient}.
 */
@Internal
@NullMarked
package io.leasehold.raft.internal.session;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
