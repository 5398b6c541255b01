package io.leasehold.server.wire;

/**
 * The holder of a lease.
 *
 * @param node the owner's process
 */
public record HolderView(String owner, String node) {}
