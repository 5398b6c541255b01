/**
 * The data directory: node identity, startup checks, snapshots, backup and recovery. Start with
 * {@link io.leasehold.store.directory.DataDirectory}.
 */
@Internal
@NullMarked
package io.leasehold.store.directory;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
