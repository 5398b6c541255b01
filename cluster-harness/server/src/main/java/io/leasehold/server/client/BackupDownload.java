package io.leasehold.server.client;

import io.leasehold.raft.ClusterAdmin;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/** Writes a backup response to a new file, reports progress, and deletes an incomplete file. */
final class BackupDownload implements BodyHandler<String> {
  private final Path file;
  private final ClusterAdmin.Progress progress;

  BackupDownload(Path file, ClusterAdmin.Progress progress) {
    this.file = file;
    this.progress = progress;
  }

  @Override
  public BodySubscriber<String> apply(ResponseInfo response) {
    return NodeResponses.isOk(response.statusCode(), response.headers(), NodeResponses.ZIP)
        ? new Writer(response.headers().firstValueAsLong("Content-Length").orElse(0))
        : BodySubscribers.ofString(StandardCharsets.UTF_8);
  }

  private final class Writer implements BodySubscriber<String> {
    private final BodySubscriber<Path> target =
        BodySubscribers.ofFile(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    private final long total;
    private long written;
    private volatile boolean created;

    Writer(long total) {
      this.total = total;
    }

    @Override
    public CompletionStage<String> getBody() {
      return target
          .getBody()
          .whenComplete((_, failure) -> deleteIf(created && failure != null))
          .thenApply(Path::toString);
    }

    private void deleteIf(boolean incomplete) {
      if (incomplete) {
        var _ = file.toFile().delete();
      }
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      target.onSubscribe(subscription);
      created = !target.getBody().toCompletableFuture().isCompletedExceptionally();
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
      written += buffers.stream().mapToLong(ByteBuffer::remaining).sum();
      progress.update(written, Math.max(written, total));
      target.onNext(buffers);
    }

    @Override
    public void onError(Throwable failure) {
      target.onError(failure);
    }

    @Override
    public void onComplete() {
      target.onComplete();
    }
  }
}
