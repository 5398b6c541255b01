package io.leasehold.bench.compare;

import java.util.List;

/**
 * A store or another build of Leasehold, as selected on the command line.
 *
 * @param classPath precedes the benchmark's own class path; empty except for another build
 * @param jvmOptions options for the workers
 */
record Candidate(String name, Store store, String classPath, List<String> jvmOptions) {}
