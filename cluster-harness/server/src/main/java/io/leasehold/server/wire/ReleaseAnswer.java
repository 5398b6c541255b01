package io.leasehold.server.wire;

/**
 * The response to a release.
 *
 * @param released whether this node held the lease for the owner
 */
public record ReleaseAnswer(boolean released) {}
