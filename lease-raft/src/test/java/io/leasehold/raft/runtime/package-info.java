/** Tests of a node's behavior inside its JVM: threads, memory, logging and class loaders. */
@org.jspecify.annotations.NullMarked
package io.leasehold.raft.runtime;
