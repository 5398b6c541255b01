/** Publishes Ratis' metrics through Micrometer. */
@NullMarked
package io.leasehold.store.member.meters;

import org.jspecify.annotations.NullMarked;
