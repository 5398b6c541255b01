package io.leasehold.store;

/** The reason for rejecting an incoming or outgoing peer connection or request. */
public enum PeerRefusal {
  /** The peer uses plaintext, and this node requires TLS. */
  PLAIN_TEXT("the peer uses plaintext; configure TLS on that node"),
  /** The peer uses TLS, and this node uses plaintext. */
  TLS("the peer uses TLS and this node does not; configure TLS on this node"),
  /**
   * Neither TLS nor the member protocol: a port scan, a health check or a wrong address. Also a TLS
   * handshake that timed out or exceeded a limit of the JDK.
   */
  UNREADABLE("the peer does not use the member protocol; allow only members to reach this port"),
  /** The certificate is missing, expired, from an untrusted CA or for another cluster. */
  CERTIFICATE("the peer's certificate is not accepted; renew it or investigate the peer"),
  /** The peer claims a node id that its certificate does not name. */
  IDENTITY("the peer claims a node id that its certificate does not name; investigate the peer"),
  /** The peer belongs to another cluster. */
  OTHER_CLUSTER("the peer belongs to another cluster; correct the addresses"),
  /** The request is unsupported or reserved for members. */
  NOT_OFFERED("the request is not permitted for this peer; investigate the peer"),
  /** A message exceeds the size limit. */
  TOO_LARGE("the message exceeds the size limit; investigate the peer"),
  /** The peer's incomplete messages use memory that other peers need. */
  UNFINISHED("the peer leaves messages incomplete; investigate the peer"),
  /** An unidentified connection was evicted or rejected at the connection limit. */
  TOO_MANY("there are too many connections and the peer is unidentified; find their source");

  private final String meaning;

  PeerRefusal(String meaning) {
    this.meaning = meaning;
  }

  /** Returns the cause and the remedy. */
  public String meaning() {
    return meaning;
  }
}
