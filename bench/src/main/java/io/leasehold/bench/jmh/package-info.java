/** Runs the JMH benchmarks as a part of {@code bench/measure}. */
@NullMarked
package io.leasehold.bench.jmh;

import org.jspecify.annotations.NullMarked;
