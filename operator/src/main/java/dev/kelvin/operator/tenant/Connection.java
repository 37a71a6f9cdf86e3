package dev.kelvin.operator.tenant;

import dev.kelvin.operator.admin.AuthSession;
import dev.kelvin.operator.certificates.ClientSecret;

/**
 * A connection to the leader of a cluster, with the rights of root.
 *
 * @param locked whether clients have to log in
 */
record Connection(AuthSession session, boolean locked, ClientSecret secrets) {}
