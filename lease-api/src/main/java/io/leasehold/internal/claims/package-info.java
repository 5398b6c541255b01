/** The client of a store with one record per lease. */
@NullMarked
package io.leasehold.internal.claims;

import org.jspecify.annotations.NullMarked;
