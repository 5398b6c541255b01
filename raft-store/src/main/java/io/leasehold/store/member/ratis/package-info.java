/**
 * Adapts Apache Ratis: the state machine, the local server and the proposals. Start with {@link
 * io.leasehold.store.member.ratis.LeaseStateMachine}.
 */
@NullMarked
package io.leasehold.store.member.ratis;

import org.jspecify.annotations.NullMarked;
