/**
 * Encodings for the wire, the log and the table. Decoding rejects missing and unknown fields,
 * because a replica that ignored them could diverge.
 */
@NullMarked
package io.leasehold.store.protocol.codec;

import org.jspecify.annotations.NullMarked;
