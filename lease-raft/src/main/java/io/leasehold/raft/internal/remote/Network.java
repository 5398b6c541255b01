package io.leasehold.raft.internal.remote;

import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** All I/O of a remote client. Methods must not block; results may arrive on any thread. */
public interface Network {

  String UNKNOWN_HOST = "the host name does not resolve; check its spelling and the name service";

  /** Looks up the IP addresses of a host; fails if there are none. */
  CompletionStage<List<Address>> resolve(Address address);

  /** Opens a stream on a new connection to a resolved address, and sends its first requests. */
  Connection open(Address address, List<Request> first, Listener listener);

  /** One stream of {@code client.proto}. */
  interface Connection {

    /** Sends a request. Called only after the first response, and never concurrently. */
    void send(Request request);

    void close();
  }

  /** Receives a stream's responses in order. */
  interface Listener {

    void onResponse(Response response);

    /** The stream has ended or could not be opened. */
    void onClosed(StreamFailure failure);
  }
}
