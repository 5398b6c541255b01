package io.leasehold.store.member.storage.table;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.WriteOptions;

/**
 * RocksDB options for a small table inside the application's process: about 64 MB of native memory
 * (two memtables, the block cache and some index blocks) and two background threads.
 */
final class RocksOptions implements AutoCloseable {

  private static final long KIB = 1 << 10;
  private static final long MIB = 1 << 20;

  /** The number of flushed files that starts a compaction. */
  static final int FILES_PER_COMPACTION = 4;

  /**
   * The higher threshold during startup. A compaction that a crash interrupted would otherwise
   * begin again at once, and compete with the replay that the lease holders are waiting for.
   */
  static final int FILES_PER_COMPACTION_AT_START = 12;

  /**
   * One shard, since mostly one thread uses it. The default 512 kB shards are too small for a
   * file's Bloom filter, which would then be read from disk for every lookup of a free lease.
   */
  private final Cache blockCache = new LRUCache(16 * MIB, 0, false, 0.5);

  private final BloomFilter bloomFilter = new BloomFilter(10);
  private final Options options = new Options();
  private final WriteOptions writeOptions = new WriteOptions();

  RocksOptions() {
    existence();
    memory();
    files();
    tables();
    logging();
    writes();
  }

  Options options() {
    return options;
  }

  WriteOptions writeOptions() {
    return writeOptions;
  }

  private void existence() {
    options
        .setCreateIfMissing(true)
        // Fail on corruption rather than serve partial data.
        .setParanoidChecks(true)
        // There is no WAL, so flush on close to avoid a replay on restart.
        .setAvoidFlushDuringShutdown(false);
  }

  private void memory() {
    options
        // One memtable fills while the other is flushed.
        .setWriteBufferSize(16 * MIB)
        .setMaxWriteBufferNumber(2)
        .setMinWriteBufferNumberToMerge(1)
        // Most acquires look up a key that does not exist.
        .setMemtablePrefixBloomSizeRatio(0.02)
        .setMemtableWholeKeyFiltering(true)
        // One thread writes.
        .setAllowConcurrentMemtableWrite(false)
        .setEnableWriteThreadAdaptiveYield(false)
        // One background thread for flushes and one for compactions.
        .setMaxBackgroundJobs(2)
        .setMaxSubcompactions(1);
  }

  private void files() {
    options
        // Leave file descriptors to the application. 64 files of 16 MB cover 1 GB.
        .setMaxOpenFiles(64)
        .setMaxFileOpeningThreads(1)
        .setTargetFileSizeBase(16 * MIB)
        .setMaxBytesForLevelBase(64 * MIB)
        .setLevelCompactionDynamicLevelBytes(true)
        .setLevel0FileNumCompactionTrigger(FILES_PER_COMPACTION_AT_START)
        .setLevel0SlowdownWritesTrigger(20)
        .setLevel0StopWritesTrigger(36)
        // Lease and node names repeat, and LZ4 is cheap.
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        // Sync incrementally: one large fsync would delay the Raft log's.
        .setBytesPerSync(MIB)
        // By default the manifest can grow to 1 GB.
        .setMaxManifestFileSize(4 * MIB)
        // Avoid mmap: checkpoints hard-link files, whose contents must be up to date.
        .setAllowMmapWrites(false)
        .setAllowMmapReads(false)
        // Avoid reading every file on open just for compaction statistics.
        .setSkipStatsUpdateOnDbOpen(true);
  }

  private void tables() {
    BlockBasedTableConfig config =
        new BlockBasedTableConfig()
            .setBlockCache(blockCache)
            .setBlockSize(8 * KIB)
            // Keep index and filter blocks in the block cache, so that its size limits them too.
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true)
            .setFilterPolicy(bloomFilter)
            .setWholeKeyFiltering(true)
            // The checksum is verified on every read of a block (the default of ReadOptions).
            .setChecksumType(ChecksumType.kXXH3)
            // Members exchange these files, so every supported RocksDB must be able to read them.
            .setFormatVersion(6);
    try {
      // RocksDB 11 would mark blocks of evenly spaced keys, which older versions take for damage.
      config.setUniformCvThreshold(-1);
    } catch (NoSuchMethodError _) {
      // The application has chosen a version that marks no blocks.
    }
    options.setTableFormatConfig(config);
  }

  private void logging() {
    options
        // Keep at most 2 MB of warnings for post-mortems.
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(MIB)
        .setKeepLogFileNum(2)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }

  private void writes() {
    writeOptions
        // The Raft log provides durability: entries after the applied index are replayed.
        .setDisableWAL(true)
        .setSync(false);
  }

  @Override
  public void close() {
    writeOptions.close();
    options.close();
    bloomFilter.close();
    blockCache.close();
  }
}
