package dev.kelvin.server;

/**
 * The etcd release whose API a node speaks. Clients enable features by this version: kube-apiserver
 * uses watch progress requests only from 3.5.13 on.
 */
public final class EtcdVersion {
  public static final String SERVER = "3.6.7";

  /** Version of the cluster: the minor release that all members have in common. */
  public static final String CLUSTER = "3.6.0";

  /** Version of the cluster, in the format of etcd's responses to downgrade requests. */
  public static final String CLUSTER_MINOR = "3.6";

  /** Version of the data model of the store. */
  public static final String STORAGE = "3.6.0";

  private EtcdVersion() {}
}
