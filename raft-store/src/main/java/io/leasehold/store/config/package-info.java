/**
 * A member's settings, with their defaults and checks. Clients read the same keys, so this package
 * uses nothing of a member.
 */
@NullMarked
package io.leasehold.store.config;

import org.jspecify.annotations.NullMarked;
