/**
 * Internal: encodings for the wire, the log and the table. Decoding rejects missing and unknown
 * fields, because a replica that ignored them could diverge.
 */
@Internal
@NullMarked
package io.leasehold.store.protocol.codec;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
