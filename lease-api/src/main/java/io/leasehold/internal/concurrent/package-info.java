/** Threading and shutdown support shared by providers and integrations. */
@NullMarked
package io.leasehold.internal.concurrent;

import org.jspecify.annotations.NullMarked;
