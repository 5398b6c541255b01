/**
 * A node's HTTP API, started by {@link io.leasehold.server.http.NodeHttp}. {@code Routes} lists the
 * routes.
 *
 * <p>All code runs on one event loop and needs no locks, unless stated otherwise. Results from the
 * store arrive on other threads and are passed to the loop.
 */
@NullMarked
package io.leasehold.server.http;

import org.jspecify.annotations.NullMarked;
