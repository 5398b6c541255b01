/** Repeated tasks, arithmetic on ticks, and the timers that wrap another. */
@NullMarked
package io.leasehold.internal.time;

import org.jspecify.annotations.NullMarked;
