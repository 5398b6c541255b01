/**
 * Protects a member's ports. {@link io.leasehold.store.member.port.connections.ConnectionFilter}
 * applies TLS and limits to connections, and {@link
 * io.leasehold.store.member.port.connections.CallerGuard} authorizes requests.
 */
@NullMarked
package io.leasehold.store.member.port.connections;

import org.jspecify.annotations.NullMarked;
