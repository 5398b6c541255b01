/**
 * Cluster bootstrap, membership changes and connections to peers. Start with {@link
 * io.leasehold.store.members.Membership}.
 */
@Internal
@NullMarked
package io.leasehold.store.members;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
