/** Tools that the tests of all modules share. They are not part of the contract kit. */
@NullMarked
package io.leasehold.testing;

import org.jspecify.annotations.NullMarked;
