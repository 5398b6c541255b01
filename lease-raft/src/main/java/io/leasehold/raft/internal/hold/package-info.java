/** Leases that an external caller renews through any member (correctness.md, P24). */
@Internal
@NullMarked
package io.leasehold.raft.internal.hold;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
