/** Runs all benchmarks of a release, saves their results, and writes them into the manual. */
@NullMarked
package io.leasehold.bench.release;

import org.jspecify.annotations.NullMarked;
