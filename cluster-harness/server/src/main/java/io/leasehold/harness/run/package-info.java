/** Runs an external command while holding a lease. */
@NullMarked
package io.leasehold.harness.run;

import org.jspecify.annotations.NullMarked;
