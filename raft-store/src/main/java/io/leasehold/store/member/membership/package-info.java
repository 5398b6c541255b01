/**
 * Cluster bootstrap, membership changes and connections to peers. Start with {@link
 * io.leasehold.store.member.membership.Membership}.
 */
@Internal
@NullMarked
package io.leasehold.store.member.membership;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
