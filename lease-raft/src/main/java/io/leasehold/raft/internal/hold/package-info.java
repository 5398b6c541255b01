/** Leases that an external caller renews through any member (correctness.md, P24). */
@NullMarked
package io.leasehold.raft.internal.hold;

import org.jspecify.annotations.NullMarked;
