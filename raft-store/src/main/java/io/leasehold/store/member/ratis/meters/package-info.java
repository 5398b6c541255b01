/** Publishes Ratis' metrics through Micrometer. */
@Internal
@NullMarked
package io.leasehold.store.member.ratis.meters;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
