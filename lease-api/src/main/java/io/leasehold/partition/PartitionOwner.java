package io.leasehold.partition;

/**
 * The worker that holds a partition.
 *
 * @param owner the owner in that worker's settings
 * @param value the value in that worker's settings, such as its address; empty if it has none
 * @param fencingToken the token of the partition's grant
 */
public record PartitionOwner(String owner, String value, long fencingToken) {}
