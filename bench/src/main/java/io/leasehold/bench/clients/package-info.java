/** Measures three member processes that serve many remote clients. */
@NullMarked
package io.leasehold.bench.clients;

import org.jspecify.annotations.NullMarked;
