/** Internal decoding and sanitizing of external text. */
@NullMarked
package io.leasehold.text;

import org.jspecify.annotations.NullMarked;
