/** Backup files, their restore, and recovery from a lost majority. */
@NullMarked
package io.leasehold.store.member.storage.backup;

import org.jspecify.annotations.NullMarked;
