/**
 * TCP proxies that delay, stall or half-close the links between nodes without kernel support.
 * {@link io.leasehold.harness.chaos.relay.Relay} is one link.
 */
@NullMarked
package io.leasehold.harness.chaos.relay;

import org.jspecify.annotations.NullMarked;
