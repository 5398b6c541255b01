/** Starts, kills, pauses and restarts clusters of local node processes. */
@NullMarked
package io.leasehold.harness.process;

import org.jspecify.annotations.NullMarked;
