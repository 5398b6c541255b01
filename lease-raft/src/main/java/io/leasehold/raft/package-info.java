/**
 * Leases on an embedded Raft cluster. Start with {@link io.leasehold.raft.RaftLeases} and {@link
 * io.leasehold.raft.MemberConfig}, or let {@link io.leasehold.raft.Leasehold} choose between a
 * member and a remote client. docs/internals/architecture.md describes the implementation.
 */
@NullMarked
package io.leasehold.raft;

import org.jspecify.annotations.NullMarked;
