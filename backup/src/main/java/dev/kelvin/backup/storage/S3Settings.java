package dev.kelvin.backup.storage;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.tls.Trust;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * How to reach S3. The AWS SDK looks up what is empty here, and the credentials.
 *
 * @param authorities a PEM file
 */
@NullMarked
public record S3Settings(
    Optional<URI> endpoint,
    Optional<String> region,
    boolean pathStyle,
    Optional<Path> authorities) {
  /** The same for another server. */
  public S3Settings at(String otherEndpoint) {
    return new S3Settings(Optional.of(URI.create(otherEndpoint)), region, pathStyle, authorities);
  }

  S3Client connect() throws IOException {
    var http = UrlConnectionHttpClient.builder().connectionTimeout(Duration.ofSeconds(5));
    if (authorities.isPresent()) {
      var trust = Trust.in(authorities);
      http.tlsTrustManagersProvider(() -> new TrustManager[] {trust});
    }
    var credentials = DefaultCredentialsProvider.builder().build();
    // Several providers refuse the SDK's checksums and chunks. Uploads have a Content-MD5 instead.
    var client =
        S3Client.builder()
            .httpClientBuilder(http)
            .credentialsProvider(() -> resolve(credentials))
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(
                s3 -> s3.chunkedEncodingEnabled(false).pathStyleAccessEnabled(pathStyle));
    endpoint.ifPresent(client::endpointOverride);
    region.map(Region::of).ifPresent(client::region);
    try {
      return client.build();
    } catch (SdkException e) {
      if (region.isEmpty()) {
        throw new UsageException(
            "the region of the bucket is unknown; give --s3-region or AWS_REGION");
      }
      throw e;
    }
  }

  private static AwsCredentials resolve(DefaultCredentialsProvider credentials) {
    try {
      return credentials.resolveCredentials();
    } catch (SdkException e) {
      throw new BackupException(
          Reason.WRONG_CREDENTIALS,
          "there are no credentials for S3; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or check the identity of the pod");
    }
  }
}
