/**
 * The types of the replicated store that applications use: its members, TLS files, status and
 * reports. All subpackages are internal.
 */
@NullMarked
package io.leasehold.store;

import org.jspecify.annotations.NullMarked;
