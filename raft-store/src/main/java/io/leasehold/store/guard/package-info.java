/**
 * Protects a member's ports. {@link io.leasehold.store.guard.ConnectionFilter} applies TLS and
 * limits to connections, and {@link io.leasehold.store.guard.CallerGuard} authorizes requests.
 */
@Internal
@NullMarked
package io.leasehold.store.guard;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
