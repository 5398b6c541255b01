/** Gives the simulation access to the leader's package-private classes. */
@NullMarked
package io.leasehold.store.ratis;

import org.jspecify.annotations.NullMarked;
