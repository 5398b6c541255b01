/**
 * A member: everything that needs Ratis or RocksDB. {@link io.leasehold.store.member.StoreNode}
 * starts one. A remote client uses nothing below this package.
 */
@NullMarked
package io.leasehold.store.member;

import org.jspecify.annotations.NullMarked;
