/** Benchmarks that end a session with very many leases, on three member processes. */
@NullMarked
package io.leasehold.bench.scale;

import org.jspecify.annotations.NullMarked;
