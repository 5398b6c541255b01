/**
 * Finds the leases that are due. The leader's {@link
 * io.leasehold.store.member.expiry.ExpiryProposer} proposes their expiry, and {@link
 * io.leasehold.store.core.LeaseMachine} decides it when the entry is applied.
 */
@NullMarked
package io.leasehold.store.member.expiry;

import org.jspecify.annotations.NullMarked;
