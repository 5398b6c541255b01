/**
 * Replicates batches with Apache Ratis, applies them to the table and publishes their events. Start
 * with {@link io.leasehold.store.ratis.LeaseStateMachine} and {@link
 * io.leasehold.store.ratis.Replica}.
 */
@Internal
@NullMarked
package io.leasehold.store.ratis;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
