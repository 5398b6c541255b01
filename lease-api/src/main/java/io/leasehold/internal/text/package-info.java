/** Durations, ranges and quoted text in messages. */
@NullMarked
package io.leasehold.internal.text;

import org.jspecify.annotations.NullMarked;
