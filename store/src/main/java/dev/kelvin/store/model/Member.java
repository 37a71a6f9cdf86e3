package dev.kelvin.store.model;

import java.util.List;

/**
 * One member of the cluster, as the replicated state describes it.
 *
 * @param id assigned by the cluster; never 0 and never used twice
 * @param name name for people; empty until the member has announced it
 * @param peerUrls addresses for other members, as http://host:port or https://host:port
 * @param clientUrls addresses for clients; empty until the member has announced them
 * @param incarnation identifies the data directory that claimed this identity; 0 if none did yet
 * @param format highest entry format that the member can apply
 */
public record Member(
    long id,
    String name,
    List<String> peerUrls,
    List<String> clientUrls,
    boolean learner,
    long incarnation,
    int format) {
  public Member {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }
}
