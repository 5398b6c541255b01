/**
 * Makes Ratis' log, term and vote files safe against crashes and damage. See
 * docs/internals/ratis.md.
 */
@NullMarked
package io.leasehold.store.member.patches.files;

import org.jspecify.annotations.NullMarked;
