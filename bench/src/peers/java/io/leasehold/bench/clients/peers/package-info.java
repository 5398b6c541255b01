/** Other systems' fleets of clients and assignments of partitions. */
@NullMarked
package io.leasehold.bench.clients.peers;

import org.jspecify.annotations.NullMarked;
