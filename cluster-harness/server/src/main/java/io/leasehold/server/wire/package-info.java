/**
 * The JSON of the HTTP API and the command line, as records whose component names are the field
 * names.
 */
@NullMarked
package io.leasehold.server.wire;

import org.jspecify.annotations.NullMarked;
