/** Corrects and paces Ratis' appends and snapshot transfers. See docs/internals/ratis.md. */
@NullMarked
package io.leasehold.store.member.patches.replication;

import org.jspecify.annotations.NullMarked;
