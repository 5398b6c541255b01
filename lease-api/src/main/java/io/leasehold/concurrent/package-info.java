/** Threading and shutdown support shared by providers and integrations. */
@NullMarked
package io.leasehold.concurrent;

import org.jspecify.annotations.NullMarked;
