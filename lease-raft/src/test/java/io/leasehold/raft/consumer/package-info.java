/** Runs the consumer of docs/tasks.md in several processes, against PostgreSQL. */
@NullMarked
package io.leasehold.raft.consumer;

import org.jspecify.annotations.NullMarked;
