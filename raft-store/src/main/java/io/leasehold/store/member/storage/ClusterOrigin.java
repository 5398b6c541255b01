package io.leasehold.store.member.storage;

import java.time.Duration;

/**
 * The data that the cluster was bootstrapped from.
 *
 * @param backup the backup's name; empty for a fresh cluster
 * @param tokenFloor the value that fencing tokens must exceed; 0 for a fresh cluster
 * @param restoredAtSeconds the epoch second of the restore or recovery; 0 if unknown
 * @param lastToken the greatest token known of the replaced cluster; 0 if unknown
 * @param holderWait how long after the restore or recovery the replaced cluster's holders may still
 *     be working
 */
public record ClusterOrigin(
    String backup, long tokenFloor, long restoredAtSeconds, long lastToken, Duration holderWait) {

  static final ClusterOrigin NOTHING = new ClusterOrigin("", 0, 0, 0, Duration.ZERO);
}
