package io.leasehold.server.wire;

/**
 * The response to an acquire with a request id that was not granted. It omits the holder, because
 * that read could delay the next repeat.
 *
 * @param queued whether a repeat within the TTL keeps the caller's place
 */
public record QueuedAnswer(boolean acquired, boolean queued) {}
