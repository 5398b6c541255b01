package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.protocol.codec.ReplyCodec;
import io.leasehold.store.protocol.proto.ClientProtos.Hello;
import io.leasehold.store.protocol.proto.ClientProtos.Propose;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * A stream that the client may switch to, either newly opened or the standby. Tests the stream's
 * member by having it commit and apply a no-op batch. Confined to the strand.
 */
final class Candidate implements MemberStream.Owner {

  /**
   * The timeout of a connection attempt. It is long, because repeating slow handshakes would keep
   * an overloaded member from recovering.
   */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  final MemberStream stream;

  private final Dialer dialer;
  private final Observer observer;
  private Timer.Cancellable timeout;
  private Timer.Cancellable retry = () -> {};
  private boolean testing;

  private boolean ended;

  /**
   * The parts that all candidates of a client share.
   *
   * @param noOp an encoded batch without any effect
   * @param opening opens the client's first session
   */
  record Dialer(
      Network network,
      ClientRuntime runtime,
      FailoverBudget budget,
      Hello hello,
      ByteString noOp,
      Propose opening) {
    MemberStream open(
        Address address, Hello.Builder greeting, boolean standby, MemberStream.Owner owner) {
      Request.Builder request = Request.newBuilder().setStandby(standby).setHello(greeting);
      return new MemberStream(network, runtime, address, request, Optional.empty(), owner);
    }

    /** Also opens the first session, which then need not wait for the member's welcome. */
    MemberStream openFirst(Address address, Hello.Builder greeting, MemberStream.Owner owner) {
      Request.Builder request = Request.newBuilder().setHello(greeting);
      return new MemberStream(network, runtime, address, request, Optional.of(opening), owner);
    }
  }

  interface Observer {

    /** The member has sent its first response or a new topology. */
    void responded(Candidate candidate);

    void passed(Candidate candidate);

    void failed(Candidate candidate, StreamFailure failure);
  }

  /**
   * @param first whether the client has never been connected
   */
  Candidate(Dialer dialer, Address address, Hello.Builder hello, boolean first, Observer observer) {
    this.dialer = dialer;
    this.observer = observer;
    this.stream =
        first ? dialer.openFirst(address, hello, this) : dialer.open(address, hello, false, this);
    this.timeout = dialer.runtime().after(TIMEOUT, this::check);
  }

  /** Uses the standby, whose member may have failed since its last message. */
  Candidate(Dialer dialer, MemberStream standby, Observer observer) {
    this.dialer = dialer;
    this.observer = observer;
    this.stream = standby;
    this.timeout = dialer.runtime().after(TIMEOUT, this::check);
    stream.transferTo(this);
    if (!stream.member().isEmpty()) {
      stream.probe(this::responded);
    }
  }

  /**
   * Fails the stream unless its member is responsive. A responsive stream is kept beyond the
   * timeout, so that an outage causes no further handshakes.
   */
  private void check() {
    if (stream.isResponsive()) {
      stream.ping(0, _ -> {});
    }
    if (stream.isResponsive()) {
      timeout = dialer.runtime().after(TIMEOUT.dividedBy(2), this::check);
    } else {
      stream.fail(StreamFailure.TIMEOUT);
    }
  }

  /** Ends the test, and returns the stream to select or close. */
  MemberStream end() {
    ended = true;
    timeout.cancel();
    retry.cancel();
    return stream;
  }

  @Override
  public void onMessage(MemberStream source, Response message) {
    if (stream.member().isEmpty()) {
      stream.fail("it did not answer the hello; check the member's version");
    } else if (message.hasWelcome() || message.hasTopology()) {
      responded();
    }
  }

  private void responded() {
    if (!ended) {
      observer.responded(this);
      test();
    }
  }

  private void test() {
    if (!ended && !testing && stream.isReady()) {
      testing = true;
      long delayNanos = Math.min(stream.spreadNanos(), dialer.budget().combineNanos());
      Propose.Builder noOp = Propose.newBuilder().setBatch(dialer.noOp());
      stream.send(Request.newBuilder().setPropose(noOp.setMaxDelayNanos(delayNanos)), this::onTest);
    }
  }

  private void onTest(Response response) {
    if (ended) {
      return;
    }
    if (response.hasReply()) {
      long index = new ReplyCodec().decode(response.getReply().asReadOnlyByteBuffer()).index();
      stream.send(Request.newBuilder().setRead(Read.newBuilder().setIndex(index)), this::onTest);
    } else if (response.hasFailure()) {
      testing = false;
      retry.cancel();
      retry = dialer.runtime().after(dialer.budget().retryPause(), this::test);
    } else {
      observer.passed(this);
    }
  }

  @Override
  public void onFailure(MemberStream source, StreamFailure failure) {
    var _ = end();
    observer.failed(this, failure);
  }
}
