/** Durable file operations, and the differences between operating systems. */
@NullMarked
package io.leasehold.internal.platform;

import org.jspecify.annotations.NullMarked;
