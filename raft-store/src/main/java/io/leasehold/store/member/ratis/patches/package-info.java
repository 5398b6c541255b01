/**
 * Workarounds for defects and gaps in Apache Ratis. docs/internals/ratis.md lists each one with its
 * test.
 */
@Internal
@NullMarked
package io.leasehold.store.member.ratis.patches;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
