/** The client of the HTTP API. */
@NullMarked
package io.leasehold.server.client;

import org.jspecify.annotations.NullMarked;
