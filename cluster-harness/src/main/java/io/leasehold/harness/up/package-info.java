/** An interactive cluster of local node processes, and its web page. */
@NullMarked
package io.leasehold.harness.up;

import org.jspecify.annotations.NullMarked;
