/** Child JVMs, and the line protocol that controls them. */
@NullMarked
package io.leasehold.bench.process;

import org.jspecify.annotations.NullMarked;
