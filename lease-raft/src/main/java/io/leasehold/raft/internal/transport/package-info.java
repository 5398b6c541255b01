/** The client's only access to the store: proposals, events and paged reads. */
@NullMarked
package io.leasehold.raft.internal.transport;

import org.jspecify.annotations.NullMarked;
