/**
 * Makes Ratis' log, term and vote files safe against crashes and damage. See
 * docs/internals/ratis.md.
 */
@NullMarked
package io.leasehold.store.member.ratis.patches.files;

import org.jspecify.annotations.NullMarked;
