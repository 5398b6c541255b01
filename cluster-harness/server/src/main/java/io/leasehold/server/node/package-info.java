/** The process of the {@code node} command: a member or a remote client, with an HTTP API. */
@NullMarked
package io.leasehold.server.node;

import org.jspecify.annotations.NullMarked;
