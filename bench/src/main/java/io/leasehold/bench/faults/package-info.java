/** Measures builds of Leasehold, and etcd, under faults of the network and the disk. */
@NullMarked
package io.leasehold.bench.faults;

import org.jspecify.annotations.NullMarked;
