/**
 * A scheduled job apart from its task: the record, the requests and their pure rules, the
 * schedules, and the calls to the store.
 */
@NullMarked
package io.leasehold.internal.job;

import org.jspecify.annotations.NullMarked;
