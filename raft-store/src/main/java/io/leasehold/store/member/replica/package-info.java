/**
 * One running replica: its start and shutdown, reads and events. Start with {@link
 * io.leasehold.store.member.replica.Replica}.
 */
@NullMarked
package io.leasehold.store.member.replica;

import org.jspecify.annotations.NullMarked;
