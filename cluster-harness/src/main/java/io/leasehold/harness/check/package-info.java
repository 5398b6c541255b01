/**
 * Checks recorded histories. {@link io.leasehold.harness.check.HistoryChecker} runs one small class
 * per rule over the {@link io.leasehold.harness.check.History} of a run; {@link
 * io.leasehold.harness.check.Rule} lists the rules.
 */
@NullMarked
package io.leasehold.harness.check;

import org.jspecify.annotations.NullMarked;
