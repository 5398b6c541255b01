/**
 * Finds the other members, connects to them and polls their state. Start with {@link
 * io.leasehold.store.member.membership.PeerPolls}.
 */
@NullMarked
package io.leasehold.store.member.peers;

import org.jspecify.annotations.NullMarked;
