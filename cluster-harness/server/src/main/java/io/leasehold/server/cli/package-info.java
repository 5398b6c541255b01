/** The commands of the command line. */
@NullMarked
package io.leasehold.server.cli;

import org.jspecify.annotations.NullMarked;
