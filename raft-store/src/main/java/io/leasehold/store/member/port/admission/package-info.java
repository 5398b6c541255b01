/**
 * Decides which callers' requests a node serves. The client port and the HTTP port share this
 * policy, and only translate its decisions.
 */
@NullMarked
package io.leasehold.store.member.port.admission;

import org.jspecify.annotations.NullMarked;
