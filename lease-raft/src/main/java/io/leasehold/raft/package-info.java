/**
 * Leases on an embedded Raft cluster. Start with {@link io.leasehold.raft.RaftLeases} and {@link
 * io.leasehold.raft.RaftLeasesConfig}. docs/architecture.md describes the implementation.
 */
@NullMarked
package io.leasehold.raft;

import org.jspecify.annotations.NullMarked;
