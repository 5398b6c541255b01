package io.leasehold.raft.internal.remote;

import java.time.Duration;
import java.util.List;

/**
 * The settings of a {@link RemoteTransport}.
 *
 * @param cluster the expected cluster name
 * @param discovery whether the addresses that members advertise are used in addition to the seeds
 * @param readTimeout the timeout of one read, including reconnects
 */
public record RemoteSettings(
    String cluster,
    String name,
    List<Address> seeds,
    boolean discovery,
    Duration readTimeout,
    Duration sessionTtl) {}
