/** Publishes Ratis' metrics through Micrometer. */
@Internal
@NullMarked
package io.leasehold.store.meters;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
