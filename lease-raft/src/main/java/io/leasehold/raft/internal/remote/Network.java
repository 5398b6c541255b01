package io.leasehold.raft.internal.remote;

import io.leasehold.store.codec.proto.ClientProtos.Request;
import io.leasehold.store.codec.proto.ClientProtos.Response;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** All I/O of a remote client. Methods must not block; results may arrive on any thread. */
public interface Network {

  String UNKNOWN_HOST = "the host name does not resolve; check its spelling and the name service";

  String NO_RESPONSE =
      "timed out without a response; check that the member and this client are not paused or overloaded, that no firewall drops the traffic, and that this is a member's client port";

  /** The member is running, but rejected the connection before the TLS handshake. */
  String BUSY =
      "the member is busy with other clients' TLS handshakes; try again shortly, and if this persists, start fewer clients at once or give the members more CPU";

  /** Looks up the IP addresses of a host; fails if there are none. */
  CompletionStage<List<Address>> resolve(Address address);

  /** Opens a stream on a new connection to a resolved address, and sends its first request. */
  Connection open(Address address, Request hello, Listener listener);

  /** One stream of {@code client.proto}. */
  interface Connection {

    /** Sends a request. Called only after the first response, and never concurrently. */
    void send(Request request);

    void close();
  }

  /** Receives a stream's responses in order. */
  interface Listener {

    void onResponse(Response response);

    /**
     * The stream has ended or could not be opened.
     *
     * @param reason the cause and the remedy
     */
    void onClosed(String reason);
  }
}
