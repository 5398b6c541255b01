/** Internal decoding and sanitizing of external text. */
@NullMarked
package io.leasehold.internal.text;

import org.jspecify.annotations.NullMarked;
