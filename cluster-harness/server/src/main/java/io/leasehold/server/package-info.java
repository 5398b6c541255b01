/** The entry point of the command line, and the value types that its commands share. */
@NullMarked
package io.leasehold.server;

import org.jspecify.annotations.NullMarked;
