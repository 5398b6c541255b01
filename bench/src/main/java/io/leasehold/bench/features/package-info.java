/** Times every feature through each interface, at a usual size and at ten times that. */
@NullMarked
package io.leasehold.bench.features;

import org.jspecify.annotations.NullMarked;
