package io.leasehold.store.folder;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/** Members as Ratis has them, and as {@code node.properties} notes them. */
public final class Peers {

  private Peers() {}

  static RaftPeer peer(RaftPeerId id, String address, RaftPeerRole role) {
    return RaftPeer.newBuilder().setId(id).setAddress(address).setStartupRole(role).build();
  }

  /** Those that vote and those that listen, in a list of their own; who is both is there once. */
  public static List<RaftPeer> all(Collection<RaftPeer> voters, Collection<RaftPeer> listeners) {
    List<RaftPeer> all = new ArrayList<>(voters);
    listeners.stream().filter(each -> !all.contains(each)).forEach(all::add);
    return all;
  }

  static List<RaftPeer> sorted(Stream<RaftPeer> peers) {
    return peers.sorted(Comparator.comparing(each -> each.getId().toString())).toList();
  }

  /** Writes them as {@link #parse} reads them; of their roles it says nothing. */
  static String text(Collection<RaftPeer> peers) {
    return peers.stream().map(each -> each.getId() + "=" + each.getAddress()).collect(joining(","));
  }

  /**
   * Reads them.
   *
   * @throws IllegalArgumentException naming the part that is none
   */
  static List<RaftPeer> parse(String text) {
    return Arrays.stream(text.split(",", -1))
        .filter(part -> !part.isEmpty())
        .map(Peers::parseOne)
        .toList();
  }

  private static RaftPeer parseOne(String part) {
    String[] idAndAddress = part.split("=", 2);
    if (idAndAddress.length < 2) {
      throw new IllegalArgumentException(part + " is not of the form id=address");
    }
    return RaftPeer.newBuilder()
        .setId(RaftPeerId.valueOf(idAndAddress[0]))
        .setAddress(idAndAddress[1])
        .build();
  }

  /** Reads where they are, by their ids. */
  static Map<String, String> addresses(String text) {
    return parse(text).stream()
        .collect(toMap(each -> each.getId().toString(), RaftPeer::getAddress));
  }
}
