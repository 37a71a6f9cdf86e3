package dev.kelvin.transport;

import java.lang.reflect.InaccessibleObjectException;
import java.security.SignatureException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import javax.net.ssl.SSLEngine;
import org.jboss.logging.Logger;

/**
 * Tells a client why its certificate is refused, by the TLS alerts that etcd sends (RFC 8446, 6.2).
 * Java sends "certificate_unknown" whatever the reason, and has no public way to choose another
 * alert. So jvm.options opens the package of its engine. Only the alert depends on this, not the
 * refusal.
 */
final class RefusalAlerts {
  private static final Logger LOG = Logger.getLogger(RefusalAlerts.class);

  private RefusalAlerts() {}

  /** Must be called by the trust manager of the engine, before it throws the refusal. */
  static void send(SSLEngine engine, CertificateException refusal) {
    var name = alert(refusal);
    if (name == null) {
      return;
    }
    try {
      var field = engine.getClass().getDeclaredField("conContext");
      var alerts = Class.forName("sun.security.ssl.Alert");
      var alert = alerts.getDeclaredField(name);
      var fatal = field.getType().getDeclaredMethod("fatal", alerts, Throwable.class);
      field.setAccessible(true);
      alert.setAccessible(true);
      fatal.setAccessible(true);
      fatal.invoke(field.get(engine), alert.get(null), refusal);
    } catch (ReflectiveOperationException | InaccessibleObjectException e) {
      LOG.debug("This Java chooses the alert itself", e);
    }
  }

  /** Returns null if no alert says more than Java's. */
  private static String alert(Throwable refusal) {
    return switch (refusal) {
      case null -> null;
      case CertificateExpiredException _, CertificateNotYetValidException _ ->
          "CERTIFICATE_EXPIRED";
      // The second is for a CA that has only the name of a trusted one.
      case CertPathBuilderException _, SignatureException _ -> "UNKNOWN_CA";
      default -> alert(refusal.getCause());
    };
  }
}
