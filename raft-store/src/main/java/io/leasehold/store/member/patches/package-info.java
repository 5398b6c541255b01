/**
 * Workarounds for defects and gaps in Apache Ratis. docs/internals/ratis.md lists each one with its
 * test.
 */
@NullMarked
package io.leasehold.store.member.patches;

import org.jspecify.annotations.NullMarked;
