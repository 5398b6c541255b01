/**
 * The lease table on disk. The apply thread uses {@link
 * io.leasehold.store.member.storage.table.RocksLeaseTable}, and other threads use {@link
 * io.leasehold.store.member.storage.table.TableReader}. No RocksDB type or exception leaves this
 * package.
 */
@NullMarked
package io.leasehold.store.member.storage.table;

import org.jspecify.annotations.NullMarked;
