/** Statistics that several benchmarks share. */
@NullMarked
package io.leasehold.bench.stats;

import org.jspecify.annotations.NullMarked;
