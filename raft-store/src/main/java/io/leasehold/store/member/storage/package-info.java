/**
 * The data directory: node identity, startup checks and snapshots. Start with {@link
 * io.leasehold.store.member.storage.DataDirectory}.
 */
@NullMarked
package io.leasehold.store.member.storage;

import org.jspecify.annotations.NullMarked;
