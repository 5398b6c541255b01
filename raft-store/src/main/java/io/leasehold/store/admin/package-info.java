/**
 * Internal: administrative requests and their audit log. Clients share {@link
 * io.leasehold.store.admin.AdminProtocol}, {@link io.leasehold.store.admin.AdminEndpoint}, {@link
 * io.leasehold.store.admin.CheckTimeout}, {@link io.leasehold.store.admin.FailureTolerance} and
 * {@link io.leasehold.store.admin.AdminCodec}.
 */
@Internal
@NullMarked
package io.leasehold.store.admin;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
