package dev.kelvin.config;

import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import java.util.ArrayList;
import java.util.List;

/**
 * The addresses at which clients and other nodes reach a node.
 *
 * @param clientUrls URLs for clients, at least one
 * @param peerUrls URLs for other nodes, at least one; they connect to the first
 * @param keepPeerUrls whether those in the member list take precedence
 * @param jsonAddress HOST:PORT where clients reach the JSON port; empty if the node has none
 */
public record AdvertisedAddresses(
    List<String> clientUrls, List<String> peerUrls, boolean keepPeerUrls, String jsonAddress) {

  /** Returns the peer URLs that a member announces. The scheme of the first follows its TLS. */
  public List<String> peerUrlsOf(long member, ClusterState cluster) {
    var listed = cluster.member(member).map(Member::peerUrls).orElse(List.of());
    if (!keepPeerUrls || listed.isEmpty()) {
      return peerUrls;
    }
    var kept = new ArrayList<>(listed);
    var scheme = peerUrls.getFirst().startsWith("https:") ? "https:" : "http:";
    kept.set(0, listed.getFirst().replaceFirst("^https?:", scheme));
    return kept;
  }
}
