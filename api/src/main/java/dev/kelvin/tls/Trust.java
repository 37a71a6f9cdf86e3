package dev.kelvin.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Makes trust managers from files with certificates of CAs. */
public final class Trust {
  private Trust() {}

  /**
   * Trusts the CAs in a PEM file, or those that Java trusts.
   *
   * @param file empty for the CAs that Java trusts
   * @throws IOException if the file has no certificates; the message names it
   */
  public static X509ExtendedTrustManager in(Optional<Path> file) throws IOException {
    return file.isPresent() ? of(Pem.read(file.get()).certificates()) : of((KeyStore) null);
  }

  /** Trusts everybody, without a check. */
  public static X509ExtendedTrustManager ofAll() {
    return new AnyServer();
  }

  /** Trusts these CAs. */
  public static X509ExtendedTrustManager of(List<X509Certificate> authorities) throws IOException {
    try {
      var store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (var certificate : authorities) {
        store.setCertificateEntry(Integer.toString(store.size()), certificate);
      }
      return of(store);
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
  }

  /**
   * @param authorities null for the CAs that Java trusts
   */
  private static X509ExtendedTrustManager of(KeyStore authorities) throws IOException {
    try {
      var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(authorities);
      for (var manager : factory.getTrustManagers()) {
        if (manager instanceof X509ExtendedTrustManager extended) {
          return new AnyUsageTrust(extended);
        }
      }
      throw new IOException("this Java cannot check certificates");
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
  }

  private static IOException unusable(GeneralSecurityException e) {
    return new IOException("cannot use the trusted certificates: " + e.getMessage(), e);
  }
}
