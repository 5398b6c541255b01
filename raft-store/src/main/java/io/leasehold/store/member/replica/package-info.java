/**
 * One running replica: its start and shutdown, expiry, reads, events and the checks of its leader
 * and disk. Start with {@link io.leasehold.store.member.replica.Replica}.
 */
@NullMarked
package io.leasehold.store.member.replica;

import org.jspecify.annotations.NullMarked;
