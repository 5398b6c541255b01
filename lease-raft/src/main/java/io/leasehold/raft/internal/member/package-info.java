/** The server's access to its member, beyond the public API. */
@NullMarked
package io.leasehold.raft.internal.member;

import org.jspecify.annotations.NullMarked;
