/** Compares the waits and idle costs of this build with those of another. */
@NullMarked
package io.leasehold.bench.waits;

import org.jspecify.annotations.NullMarked;
