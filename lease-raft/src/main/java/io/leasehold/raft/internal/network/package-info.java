/** The I/O of a remote client: name lookups, TLS and gRPC. */
@Internal
@NullMarked
package io.leasehold.raft.internal.network;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
