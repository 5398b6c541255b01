/** A scheduled job per key, spread over the instances. Start with {@link JobGroup}. */
@NullMarked
package io.leasehold.group;

import org.jspecify.annotations.NullMarked;
