/**
 * Protects a member's ports. {@link io.leasehold.store.member.connections.ConnectionFilter} applies
 * TLS and limits to connections, and {@link io.leasehold.store.member.connections.CallerGuard}
 * authorizes requests.
 */
@NullMarked
package io.leasehold.store.member.connections;

import org.jspecify.annotations.NullMarked;
