/** Other systems' assignments of partitions. */
@NullMarked
package io.leasehold.bench.clients.peers;

import org.jspecify.annotations.NullMarked;
