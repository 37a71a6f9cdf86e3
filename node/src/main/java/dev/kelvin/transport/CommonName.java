package dev.kelvin.transport;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;

/** The common name of the subject of a certificate. */
public final class CommonName {
  private static final AttributeKey<String> OF_CLIENT =
      AttributeKey.valueOf(CommonName.class, "client");

  private CommonName() {}

  /**
   * Returns the name in the certificate that a client has shown. This is an empty text if the
   * client has shown none, or if the port does not check certificates.
   */
  public static String of(Channel connection) {
    var name = connection.attr(OF_CLIENT).get();
    if (name == null) {
      var tls = connection.pipeline().get(SslHandler.class);
      name = tls == null ? "" : of(tls);
      connection.attr(OF_CLIENT).set(name);
    }
    return name;
  }

  /** Makes {@link #of(Channel)} return no name. */
  static void ignore(Channel connection) {
    connection.attr(OF_CLIENT).set("");
  }

  private static String of(SslHandler tls) {
    try {
      return of((X509Certificate) tls.engine().getSession().getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException | CertificateException e) {
      return "";
    }
  }

  /** Returns an empty text if there is none. As in etcd, the last of several names counts. */
  static String of(X509Certificate certificate) throws CertificateException {
    try {
      var name = new LdapName(certificate.getSubjectX500Principal().getName());
      return name.getRdns().stream()
          .filter(part -> part.getType().equalsIgnoreCase("CN"))
          .map(part -> part.getValue().toString())
          .reduce("", (_, last) -> last);
    } catch (InvalidNameException e) {
      throw new CertificateException(e);
    }
  }
}
