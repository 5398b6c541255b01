/** Injectable clocks and timers, so that time-dependent code can be tested without waiting. */
@NullMarked
package io.leasehold.time;

import org.jspecify.annotations.NullMarked;
