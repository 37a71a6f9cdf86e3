package dev.kelvin.operator.tenant;

import dev.kelvin.operator.admin.AuthSession;
import dev.kelvin.operator.certificates.CertificateFiles;
import java.util.Optional;

/**
 * A connection to the leader of a cluster, with the rights of root.
 *
 * @param locked whether clients have to log in
 * @param nodes the files of the nodes; empty without TLS
 * @param authority the operator's CA; empty if another one makes the certificates, or if it is lost
 */
record Connection(
    AuthSession session,
    boolean locked,
    Optional<CertificateFiles> nodes,
    Optional<CertificateFiles> authority) {}
