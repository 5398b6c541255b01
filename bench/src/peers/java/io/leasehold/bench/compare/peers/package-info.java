/** Connects the adapters of other stores to the comparison. */
@NullMarked
package io.leasehold.bench.compare.peers;

import org.jspecify.annotations.NullMarked;
