/**
 * Cluster bootstrap and membership changes. Start with {@link
 * io.leasehold.store.member.membership.Membership}.
 */
@NullMarked
package io.leasehold.store.member.membership;

import org.jspecify.annotations.NullMarked;
