/**
 * Publishes a node's metrics through Micrometer; {@link
 * io.leasehold.raft.internal.meters.NodeMeter} lists them. These classes are internal, but the
 * meters' names, tags and units are stable.
 */
@NullMarked
package io.leasehold.raft.internal.meters;

import org.jspecify.annotations.NullMarked;
