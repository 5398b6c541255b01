/**
 * Internal: decides which callers' requests a node serves. The client port and the HTTP port share
 * this policy, and only translate its decisions.
 */
@Internal
@NullMarked
package io.leasehold.store.member.port.admission;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
