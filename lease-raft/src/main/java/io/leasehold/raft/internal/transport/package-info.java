/** The client's only access to the store: proposals, events and paged reads. */
@Internal
@NullMarked
package io.leasehold.raft.internal.transport;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
