package io.leasehold.server.node;

import java.nio.file.Path;

/**
 * How a node's process logs and exits.
 *
 * @param id the node's id, for messages
 * @param directory the data directory, which holds the log file
 * @param logLevel the level of Leasehold's own loggers
 * @param logToStderr whether to log to stderr instead of the file
 * @param endWithStdin whether to shut down when stdin closes
 */
public record ProcessSettings(
    String id, Path directory, String logLevel, boolean logToStderr, boolean endWithStdin) {}
