/** Implements {@link io.leasehold.raft.ClusterAdmin} for members and remote clients. */
@NullMarked
package io.leasehold.raft.internal.admin;

import org.jspecify.annotations.NullMarked;
