/** The logger of the store, the provider and the server. */
@Internal
@NullMarked
package io.leasehold.store.logging;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
