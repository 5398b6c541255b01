/**
 * Keys, certificates and trust: reads and reloads the TLS files, and derives identities. Start with
 * {@link io.leasehold.store.tls.MemberTls} and {@link io.leasehold.store.tls.ClientTls}.
 */
@Internal
@NullMarked
package io.leasehold.store.tls;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
