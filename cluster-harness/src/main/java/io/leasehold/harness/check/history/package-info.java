/**
 * The history file format: a header and then events, one JSON object per line. {@link
 * io.leasehold.harness.check.history.HistoryEvent} defines the events.
 */
@NullMarked
package io.leasehold.harness.check.history;

import org.jspecify.annotations.NullMarked;
