package io.leasehold.store.member.storage;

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

/** Converts between Ratis peers and their form in {@code node.properties}. */
public final class Peers {

  private Peers() {}

  public static RaftPeer peer(RaftPeerId id, String address, RaftPeerRole role) {
    return RaftPeer.newBuilder().setId(id).setAddress(address).setStartupRole(role).build();
  }

  /** Returns a new list of voters and listeners, without duplicates. */
  public static List<RaftPeer> all(Collection<RaftPeer> voters, Collection<RaftPeer> listeners) {
    List<RaftPeer> all = new ArrayList<>(voters);
    listeners.stream().filter(each -> !all.contains(each)).forEach(all::add);
    return all;
  }

  /** Returns the peers with another address for one of them. */
  public static List<RaftPeer> moved(Collection<RaftPeer> peers, RaftPeerId id, String address) {
    return peers.stream()
        .map(each -> each.getId().equals(id) ? peer(id, address, each.getStartupRole()) : each)
        .toList();
  }

  static List<RaftPeer> sorted(Stream<RaftPeer> peers) {
    return peers.sorted(Comparator.comparing(each -> each.getId().toString())).toList();
  }

  /** Formats peers for {@link #parse}, omitting their roles. */
  static String text(Collection<RaftPeer> peers) {
    return peers.stream().map(each -> each.getId() + "=" + each.getAddress()).collect(joining(","));
  }

  /**
   * Parses a list of {@code id=address}.
   *
   * @throws IllegalArgumentException if an element is malformed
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

  /** Parses a list into addresses by id. */
  static Map<String, String> addresses(String text) {
    return parse(text).stream()
        .collect(toMap(each -> each.getId().toString(), RaftPeer::getAddress));
  }
}
