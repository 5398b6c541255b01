/** The I/O of a remote client: name lookups, TLS and gRPC. */
@NullMarked
package io.leasehold.raft.internal.network;

import org.jspecify.annotations.NullMarked;
