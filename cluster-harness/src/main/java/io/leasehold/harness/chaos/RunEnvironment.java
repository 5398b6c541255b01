package io.leasehold.harness.chaos;

import io.leasehold.harness.process.Program;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * The environment that all nodes of a run share.
 *
 * @param work the directory for temporary files
 * @param guarded the directory of the fenced resource
 */
record RunEnvironment(
    ChaosSettings settings,
    Path work,
    Network network,
    MovedAddresses moves,
    Shims shims,
    TimeNamespaces time,
    RunLog log,
    Supplier<Program> program,
    Path guarded) {}
