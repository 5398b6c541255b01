/** Serves administrative requests, and rejects changes that would leave no quorum. */
@NullMarked
package io.leasehold.store.member.port.admin;

import org.jspecify.annotations.NullMarked;
