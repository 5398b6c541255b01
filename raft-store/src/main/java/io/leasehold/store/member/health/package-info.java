/**
 * Detects a sick member or leader, such as one with a stalled disk, and checks the host at startup.
 */
@NullMarked
package io.leasehold.store.member.health;

import org.jspecify.annotations.NullMarked;
