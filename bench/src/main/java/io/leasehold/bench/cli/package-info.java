/** The command line of all benchmarks. */
@NullMarked
package io.leasehold.bench.cli;

import org.jspecify.annotations.NullMarked;
