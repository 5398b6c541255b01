/**
 * The replicated lease table. Applications use this package's configuration, status and report
 * types, such as {@link io.leasehold.store.Member} and {@link io.leasehold.store.StoreStatus}.
 * {@link io.leasehold.store.protocol.LeaseStore} and the {@code core} package are the low-level
 * interface for lease-raft. All other subpackages are internal and may change in any version.
 */
@NullMarked
package io.leasehold.store;

import org.jspecify.annotations.NullMarked;
