/**
 * Protects a member's ports. {@link io.leasehold.store.member.port.connections.ConnectionFilter}
 * applies TLS and limits to connections, and {@link
 * io.leasehold.store.member.port.connections.CallerGuard} authorizes requests.
 */
@Internal
@NullMarked
package io.leasehold.store.member.port.connections;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
