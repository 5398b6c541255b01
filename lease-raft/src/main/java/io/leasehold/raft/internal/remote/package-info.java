/** The transport of a remote client: member selection, failover and subscriptions. No I/O. */
@Internal
@NullMarked
package io.leasehold.raft.internal.remote;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
