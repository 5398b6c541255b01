/**
 * What clients and members share: the store's interface, and the protocols of the client port and
 * of administration.
 */
@NullMarked
package io.leasehold.store.protocol;

import org.jspecify.annotations.NullMarked;
