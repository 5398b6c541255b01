/** The client of the HTTP API. */
@NullMarked
package io.leasehold.harness.client;

import org.jspecify.annotations.NullMarked;
