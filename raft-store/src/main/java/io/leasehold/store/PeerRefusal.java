package io.leasehold.store;

/** Why something was refused that came to a member's port, or that answered at another one's. */
public enum PeerRefusal {
  /** It speaks as members do without TLS, and this node speaks TLS only. */
  PLAIN_TEXT("the peer uses plaintext; configure TLS on that node"),
  /** It speaks TLS, and this node has none. */
  TLS("the peer uses TLS and this node does not; configure TLS on this node"),
  /** It is neither TLS nor what members speak: a scanner, a health check, a mistaken address. */
  UNREADABLE("the peer does not use the member protocol; allow only members to reach this port"),
  /** It has no certificate, or one that is expired, of a foreign authority or another cluster. */
  CERTIFICATE("the peer's certificate is not accepted; renew it or investigate the peer"),
  /** It says that it is another node than its certificate names. */
  IDENTITY("the peer claims a node id that its certificate does not name; investigate the peer"),
  /** It is of another cluster. */
  OTHER_CLUSTER("the peer belongs to another cluster; correct the addresses"),
  /** It asks for what nobody is given, or only members. */
  NOT_OFFERED("the request is not permitted for this peer; investigate the peer"),
  /** It sends a message that is larger than any of a member. */
  TOO_LARGE("the message exceeds the size limit; investigate the peer"),
  /** It leaves messages unfinished, and they take memory that others need. */
  UNFINISHED("the peer leaves messages incomplete; investigate the peer"),
  /** It had not said who it is, and made room for others that came; or there was none for it. */
  TOO_MANY("there are too many connections and the peer is unidentified; find their source");

  private final String meaning;

  PeerRefusal(String meaning) {
    this.meaning = meaning;
  }

  /** What it means, and what to do. */
  public String meaning() {
    return meaning;
  }
}
