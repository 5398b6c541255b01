/** The logger of the store, the provider and the server. */
@NullMarked
package io.leasehold.store.logging;

import org.jspecify.annotations.NullMarked;
