/**
 * Adapts Apache Ratis: the state machine, the local server and the proposals. Start with {@link
 * io.leasehold.store.member.ratis.LeaseStateMachine}.
 */
@Internal
@NullMarked
package io.leasehold.store.member.ratis;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
