/** Publishes Ratis' metrics through Micrometer. */
@NullMarked
package io.leasehold.store.member.ratis.meters;

import org.jspecify.annotations.NullMarked;
