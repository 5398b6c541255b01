/** Runs on three processes in which a session with very many leases ends. */
@NullMarked
package io.leasehold.bench.scale;

import org.jspecify.annotations.NullMarked;
