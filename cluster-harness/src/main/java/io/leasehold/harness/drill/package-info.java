/**
 * The random drill: generates sequences of documented operations, and runs them on members in this
 * JVM. {@code Step}, {@code Fault}, {@code ClusterModel}, {@code Generator} and {@code Sequence}
 * are pure; {@code SequenceRun} executes a sequence.
 */
@NullMarked
package io.leasehold.harness.drill;

import org.jspecify.annotations.NullMarked;
