/**
 * The deterministic lease state machine. {@link io.leasehold.store.core.LeaseMachine} maps the
 * table and a log entry to a reply, table changes and events. It uses no I/O, clock, randomness or
 * threads, so every replica computes the same result. Applications do not need this package.
 */
@NullMarked
package io.leasehold.store.core;

import org.jspecify.annotations.NullMarked;
