/** Starts, kills, pauses and calls the child processes of the harness, its tests and benchmarks. */
@NullMarked
package io.leasehold.harness.process;

import org.jspecify.annotations.NullMarked;
