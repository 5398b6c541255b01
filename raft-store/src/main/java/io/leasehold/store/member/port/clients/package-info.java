/**
 * The client port, through which a member serves processes that are not members. Clients share
 * {@link io.leasehold.store.protocol.ClientProtocol} and {@link
 * io.leasehold.store.protocol.SessionRange}.
 */
@NullMarked
package io.leasehold.store.member.port.clients;

import org.jspecify.annotations.NullMarked;
