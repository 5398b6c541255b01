/**
 * The data directory: node identity, startup checks, snapshots, backup and recovery. Start with
 * {@link io.leasehold.store.member.storage.DataDirectory}.
 */
@NullMarked
package io.leasehold.store.member.storage;

import org.jspecify.annotations.NullMarked;
