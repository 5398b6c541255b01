/**
 * Cluster bootstrap and membership changes. Start with {@code ClusterBootstrap} for the first, and
 * with {@code MembershipChange} for the second. Its {@code QuorumGuard} is in {@code port.admin}.
 */
@NullMarked
package io.leasehold.store.member.membership;

import org.jspecify.annotations.NullMarked;
