/**
 * The order in which the waiters of a semaphore or read-write lease proceed, without I/O or time. A
 * provider computes it from a watch, and a member for its remote clients.
 */
@NullMarked
package io.leasehold.internal.queue;

import org.jspecify.annotations.NullMarked;
