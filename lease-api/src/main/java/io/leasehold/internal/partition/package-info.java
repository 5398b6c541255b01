/** The lease names and values of a partition group, which the command line also reads. */
@NullMarked
package io.leasehold.internal.partition;

import org.jspecify.annotations.NullMarked;
