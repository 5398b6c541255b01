/** Clocks, the strand, callbacks and shutdown. */
@NullMarked
package io.leasehold.raft.internal.runtime;

import org.jspecify.annotations.NullMarked;
