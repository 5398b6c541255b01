/** Gives the simulation access to the leader's package-private classes. */
@NullMarked
package io.leasehold.store.member.replica;

import org.jspecify.annotations.NullMarked;
