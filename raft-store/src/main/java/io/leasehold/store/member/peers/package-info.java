/**
 * Knows the other members and their addresses, and connects to them. Start with {@link
 * io.leasehold.store.member.peers.Roster}.
 */
@NullMarked
package io.leasehold.store.member.peers;

import org.jspecify.annotations.NullMarked;
