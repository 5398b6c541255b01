/** Types that singletons share with partitions and with the integrations. */
@NullMarked
package io.leasehold.internal.singleton;

import org.jspecify.annotations.NullMarked;
