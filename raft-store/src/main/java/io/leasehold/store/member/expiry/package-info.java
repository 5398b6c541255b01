/**
 * Decides when leases expire. The leader's {@link io.leasehold.store.member.expiry.ExpiryProposer}
 * appends the entries that remove them.
 */
@NullMarked
package io.leasehold.store.member.expiry;

import org.jspecify.annotations.NullMarked;
