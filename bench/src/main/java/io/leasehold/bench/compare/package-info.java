/**
 * Compares Leasehold with other stores in short, shuffled, paired rounds. The command's process
 * only coordinates; members and callers run in worker JVMs. See docs/internals/measuring.md.
 */
@NullMarked
package io.leasehold.bench.compare;

import org.jspecify.annotations.NullMarked;
