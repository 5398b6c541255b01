/** Internal: durable file operations, and the differences between operating systems. */
@Internal
@NullMarked
package io.leasehold.internal.platform;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
