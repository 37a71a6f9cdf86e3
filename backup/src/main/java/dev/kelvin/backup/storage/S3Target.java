package dev.kelvin.backup.storage;

import com.google.common.io.ByteSource;
import com.google.common.io.MoreFiles;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.utils.Md5Utils;

/** A target in a bucket of S3, or of a store with the same API. */
@NullMarked
public final class S3Target implements Target {
  private static final long PART_BYTES = 16 << 20;
  private static final int MAX_PARTS = 10_000;
  private static final int INSUFFICIENT_STORAGE = 507;

  /** Sockets have no time limit for writing. */
  private static final AwsRequestOverrideConfiguration UPLOAD_LIMIT =
      AwsRequestOverrideConfiguration.builder()
          .apiCallAttemptTimeout(Duration.ofMinutes(2))
          .build();

  private final S3Client s3;
  private final String bucket;
  private final String prefix;
  private final String server;
  private volatile boolean keepsVersions;

  /**
   * @param prefix a folder
   */
  public S3Target(String bucket, String prefix, S3Settings settings) throws IOException {
    this.bucket = bucket;
    this.prefix = prefix;
    server = settings.endpoint().map(URI::toString).orElse("");
    s3 = settings.connect();
  }

  @Override
  public String url() {
    return "s3://" + bucket + "/" + prefix;
  }

  @Override
  public String identity() {
    return server + url();
  }

  @Override
  public void list(String folder, BiConsumer<String, Long> visitor) {
    try {
      for (var object :
          s3.listObjectsV2Paginator(r -> r.bucket(bucket).prefix(prefix + folder)).contents()) {
        visitor.accept(object.key().substring(prefix.length()), object.size());
      }
    } catch (SdkException e) {
      throw explain("list", e);
    }
  }

  @Override
  public void upload(String name, Path file) throws IOException {
    var content = MoreFiles.asByteSource(file);
    try {
      if (content.size() > PART_BYTES) {
        uploadInParts(prefix + name, content);
      } else {
        var md5 = md5(content);
        s3.putObject(
            r ->
                r.bucket(bucket)
                    .key(prefix + name)
                    .contentMD5(md5)
                    .overrideConfiguration(UPLOAD_LIMIT),
            RequestBody.fromFile(file));
      }
    } catch (SdkException e) {
      throw explain("write to", e);
    }
  }

  private void uploadInParts(String key, ByteSource content) throws IOException {
    long partBytes = Math.max(PART_BYTES, Math.ceilDiv(content.size(), MAX_PARTS));
    var id = s3.createMultipartUpload(r -> r.bucket(bucket).key(key)).uploadId();
    try {
      var parts = new ArrayList<CompletedPart>();
      for (long offset = 0; offset < content.size(); offset += partBytes) {
        parts.add(uploadPart(key, id, parts.size() + 1, content.slice(offset, partBytes)));
      }
      s3.completeMultipartUpload(
          r -> r.bucket(bucket).key(key).uploadId(id).multipartUpload(all -> all.parts(parts)));
    } catch (IOException | SdkException e) {
      try {
        abort(key, id);
      } catch (SdkException next) {
        e.addSuppressed(next);
      }
      throw e;
    }
  }

  private CompletedPart uploadPart(String key, String id, int number, ByteSource part)
      throws IOException {
    var md5 = md5(part);
    var response =
        s3.uploadPart(
            r ->
                r.bucket(bucket)
                    .key(key)
                    .uploadId(id)
                    .partNumber(number)
                    .contentMD5(md5)
                    .overrideConfiguration(UPLOAD_LIMIT),
            RequestBody.fromBytes(part.read()));
    return CompletedPart.builder().partNumber(number).eTag(response.eTag()).build();
  }

  private static String md5(ByteSource content) throws IOException {
    try (var in = content.openStream()) {
      return Md5Utils.md5AsBase64(in);
    }
  }

  @Override
  public boolean download(String name, Path file) throws IOException {
    Files.deleteIfExists(file);
    try {
      var bytes = s3.getObject(r -> r.bucket(bucket).key(prefix + name), file).contentLength();
      if (bytes != null && bytes != Files.size(file)) {
        throw new BackupException(
            Reason.TARGET_UNREACHABLE, "the download of " + name + " broke off");
      }
      return true;
    } catch (NoSuchKeyException e) {
      return false;
    } catch (SdkException e) {
      throw explain("read from", e);
    }
  }

  @Override
  public void delete(String name) {
    try {
      var response = s3.deleteObject(r -> r.bucket(bucket).key(prefix + name));
      keepsVersions = Boolean.TRUE.equals(response.deleteMarker());
    } catch (NoSuchKeyException e) {
      // Another writer was first. Only some providers report that.
    } catch (SdkException e) {
      throw explain("delete from", e);
    }
  }

  @Override
  public Optional<String> deletionWarning() {
    return keepsVersions
        ? Optional.of(
            "the bucket %s keeps versions, so deleted objects take space until a lifecycle rule with NoncurrentVersionExpiration removes them"
                .formatted(bucket))
        : Optional.empty();
  }

  @Override
  public void abortUploads(String folder, Instant before) {
    try {
      for (var upload :
          s3.listMultipartUploadsPaginator(r -> r.bucket(bucket).prefix(prefix + folder))
              .uploads()) {
        if (upload.initiated().isBefore(before)) {
          abort(upload.key(), upload.uploadId());
        }
      }
    } catch (SdkException e) {
      throw explain("abort old uploads to", e);
    }
  }

  private void abort(String key, String id) {
    s3.abortMultipartUpload(r -> r.bucket(bucket).key(key).uploadId(id));
  }

  private BackupException explain(String verb, SdkException failure) {
    var cannot = "cannot " + verb + " " + url() + ": ";
    if (!(failure instanceof AwsServiceException refusal)) {
      return new BackupException(Reason.TARGET_UNREACHABLE, cannot + failure.rawMessage());
    }
    int status = refusal.statusCode();
    var details = refusal.awsErrorDetails();
    var code = Objects.requireNonNullElse(details.errorCode(), "HTTP " + status);
    if (code.equals("NoSuchBucket")) {
      return new BackupException(
          Reason.BUCKET_MISSING, "there is no bucket " + bucket + "; create it");
    }
    var answer = details.errorMessage() == null ? code : code + ": " + details.errorMessage();
    if (status == INSUFFICIENT_STORAGE || code.endsWith("QuotaExceeded")) {
      return Target.full(url(), answer);
    }
    if (status == 401
        || status == 403
        || code.equals("ExpiredToken")
        || code.equals("InvalidToken")) {
      return new BackupException(
          Reason.WRONG_CREDENTIALS, cannot + "S3 refuses the credentials (" + answer + ")");
    }
    return new BackupException(
        status >= 500 ? Reason.TARGET_UNREACHABLE : Reason.FAILED, cannot + answer);
  }

  @Override
  public void close() {
    s3.close();
  }
}
