/**
 * Keys, certificates and trust: reads and reloads the TLS files, and derives identities. Start with
 * {@link io.leasehold.store.tls.MemberTls} and {@link io.leasehold.store.tls.ClientTls}.
 */
@NullMarked
package io.leasehold.store.tls;

import org.jspecify.annotations.NullMarked;
