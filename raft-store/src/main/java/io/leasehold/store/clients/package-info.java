/**
 * Internal: the client port, through which a member serves processes that are not members. Clients
 * share {@link io.leasehold.store.clients.ClientProtocol} and {@link
 * io.leasehold.store.clients.SessionRange}.
 */
@Internal
@NullMarked
package io.leasehold.store.clients;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
