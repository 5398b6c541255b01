/**
 * Adapts Apache Ratis: the state machine, the local server and the proposals. Start with {@link
 * io.leasehold.store.ratis.LeaseStateMachine}.
 */
@Internal
@NullMarked
package io.leasehold.store.ratis;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
