package io.leasehold.store.member.patches.files;

import io.leasehold.store.member.patches.RatisNames;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Makes Ratis save its term and vote through {@link VoteFile}. Thread-safe.
 *
 * <p>Ratis' own writer renames its temporary file even if the write has failed, so a full heap or
 * disk replaces the saved vote with an incomplete file.
 */
public final class VoteWriter implements RaftStorageMetadataFile {

  private final VoteFile file;
  private volatile RaftStorageMetadata saved;

  private VoteWriter(VoteFile file, RaftStorageMetadata saved) {
    this.file = file;
    this.saved = saved;
  }

  /** Replaces the writer of a storage that is initialized, and whose server has not voted yet. */
  @SuppressWarnings("unchecked") // Ratis uses the reference's value only through the interface.
  public static void install(RaftStorage storage, VoteFile file) throws IOException {
    if (!(storage instanceof RaftStorageImpl)) {
      return;
    }
    try {
      Object reference = RatisNames.VOTE_WRITER.get(RatisNames.VOTE_FILE.get(storage));
      ((AtomicReference<RaftStorageMetadataFile>) reference)
          .set(new VoteWriter(file, storage.getMetadataFile().getMetadata()));
    } catch (ReflectiveOperationException e) {
      throw new IOException("cannot access Ratis' vote file; use a supported version", e);
    }
  }

  @Override
  public RaftStorageMetadata getMetadata() {
    return saved;
  }

  @Override
  public synchronized void persist(RaftStorageMetadata metadata) throws IOException {
    if (!metadata.equals(saved)) {
      file.save(metadata.getTerm(), metadata.getVotedFor().toString());
      saved = metadata;
    }
  }
}
