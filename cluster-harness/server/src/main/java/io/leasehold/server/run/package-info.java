/** Runs an external command while holding a lease. */
@NullMarked
package io.leasehold.server.run;

import org.jspecify.annotations.NullMarked;
