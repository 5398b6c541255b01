/**
 * One running replica: its start and shutdown, expiry, reads, events and the checks of its leader
 * and disk. Start with {@link io.leasehold.store.member.replica.Replica}.
 */
@Internal
@NullMarked
package io.leasehold.store.member.replica;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
