package io.leasehold.store.directory;

import java.time.Duration;

/** The manifest's description of the table in a backup. */
public record BackupSummary(
    long index, long leases, boolean majorityConfirmed, Duration longestTtl) {}
