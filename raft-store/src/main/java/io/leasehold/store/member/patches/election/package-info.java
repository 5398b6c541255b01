/** Corrects and shortens Ratis' elections. See docs/internals/ratis.md. */
@NullMarked
package io.leasehold.store.member.patches.election;

import org.jspecify.annotations.NullMarked;
