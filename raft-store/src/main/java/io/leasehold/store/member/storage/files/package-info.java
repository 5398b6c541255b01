/** File names and formats shared by the data directory and the Ratis workarounds. */
@Internal
@NullMarked
package io.leasehold.store.member.storage.files;

import io.leasehold.Internal;
import org.jspecify.annotations.NullMarked;
