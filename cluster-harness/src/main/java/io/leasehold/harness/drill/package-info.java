/**
 * The random drill: generates sequences of documented operations, and runs them on members in this
 * JVM. {@code Step}, {@code Fault}, {@code ClusterModel}, {@code Generator} and {@code Sequence}
 * are pure; {@code SequenceRun} executes a sequence.
 *
 * <p>Adding a member does not update the others' configured member lists. A rolling restart waits
 * for the maximum failure tolerance before each member. A restore first takes a backup if there is
 * none, or if TLS has been switched since.
 */
@NullMarked
package io.leasehold.harness.drill;

import org.jspecify.annotations.NullMarked;
