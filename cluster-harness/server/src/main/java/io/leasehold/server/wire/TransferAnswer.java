package io.leasehold.server.wire;

import org.jspecify.annotations.Nullable;

/**
 * The response to a leadership transfer.
 *
 * @param transferred whether the target is now the leader
 * @param leader the leader that the responding node knows; null if none
 */
public record TransferAnswer(boolean transferred, @Nullable String leader) {}
