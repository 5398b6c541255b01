/** File names and formats shared by the data directory and the Ratis workarounds. */
@NullMarked
package io.leasehold.store.member.files;

import org.jspecify.annotations.NullMarked;
