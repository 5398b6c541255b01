/**
 * Administrative requests and their audit log. Clients share {@link
 * io.leasehold.store.protocol.AdminProtocol}, {@link io.leasehold.store.protocol.AdminEndpoint},
 * {@link io.leasehold.store.protocol.CheckTimeout}, {@link
 * io.leasehold.store.protocol.FailureTolerance} and {@link io.leasehold.store.protocol.AdminCodec}.
 */
@NullMarked
package io.leasehold.store.member.port.admin;

import org.jspecify.annotations.NullMarked;
