package dev.kelvin.backup.storage;

import com.google.common.collect.Lists;
import com.google.common.io.ByteSource;
import com.google.common.io.Closer;
import com.google.common.io.MoreFiles;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.storage.S3Failures.Access;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.ReplicationStatus;
import software.amazon.awssdk.utils.Md5Utils;

/** A target in a bucket of S3, or of a store with the same API. */
@NullMarked
public final class S3Target implements Target {
  private static final long PART_BYTES = 16 << 20;
  private static final int MAX_PARTS = 10_000;
  private static final int MAX_DELETIONS = 1_000;

  /** The answers to a conditional write if the object is there, or is being written. */
  private static final Set<Integer> NAME_TAKEN =
      Set.of(HttpURLConnection.HTTP_PRECON_FAILED, HttpURLConnection.HTTP_CONFLICT);

  /** Sockets have no time limit for writing. */
  private static final AwsRequestOverrideConfiguration UPLOAD_LIMIT =
      AwsRequestOverrideConfiguration.builder()
          .apiCallAttemptTimeout(Duration.ofMinutes(2))
          .build();

  /** Begins the names of the empty objects that show whether two endpoints are one store. */
  private static final String RACE = "primary/race-";

  private static final int RACES = 4;

  /** The other endpoint can be at a site that is lost. */
  private static final AwsRequestOverrideConfiguration RACE_LIMIT =
      AwsRequestOverrideConfiguration.builder().apiCallTimeout(Duration.ofSeconds(5)).build();

  private final S3Client s3;
  private final String bucket;
  private final String prefix;
  private final S3Settings settings;
  private volatile Optional<String> deletionWarning = Optional.empty();

  /**
   * @param prefix a folder
   */
  public S3Target(String bucket, String prefix, S3Settings settings) throws IOException {
    this.bucket = bucket;
    this.prefix = prefix;
    this.settings = settings;
    s3 = settings.connect();
  }

  @Override
  public String url() {
    return "s3://" + bucket + "/" + prefix;
  }

  @Override
  public String identity() {
    return settings.endpoint().map(URI::toString).orElse("") + url();
  }

  @Override
  public String endpoint() {
    var client = s3.serviceClientConfiguration();
    return client
        .endpointOverride()
        .map(uri -> uri.toString().replaceFirst("/$", ""))
        .orElse("https://s3.%s.amazonaws.com".formatted(client.region().id()));
  }

  /**
   * A fast replica passes a test of reading. But only one store lets just one of two writes win.
   */
  @Override
  public boolean isAlsoAt(String endpoint) throws IOException {
    try (var other = new S3Target(bucket, prefix, settings.at(endpoint))) {
      // Nothing is written unless the other one answers. This also opens its connection.
      other.head(RACE, RACE_LIMIT);
      for (int round = 0; round < RACES; round++) {
        var name = RACE + UUID.randomUUID();
        var there =
            CompletableFuture.supplyAsync(() -> other.claim(name), Thread::startVirtualThread);
        try {
          boolean wonHere = claim(name);
          if (there.join() && wonHere) {
            other.discard(name);
            return false;
          }
        } catch (CompletionException e) {
          throw new IOException(e.getCause());
        } finally {
          discard(name);
        }
      }
      return true;
    }
  }

  private boolean claim(String name) {
    return create(
        () ->
            s3.putObject(
                r ->
                    r.bucket(bucket)
                        .key(prefix + name)
                        .ifNoneMatch("*")
                        .overrideConfiguration(RACE_LIMIT),
                RequestBody.empty()));
  }

  private void discard(String name) {
    try {
      s3.deleteObject(r -> r.bucket(bucket).key(prefix + name).overrideConfiguration(RACE_LIMIT));
    } catch (SdkException e) {
      // A standby needs no right to delete, and the object is empty.
    }
  }

  @Override
  public boolean isReplica(String name) {
    return head(name, UPLOAD_LIMIT)
        .filter(object -> object.replicationStatus() == ReplicationStatus.REPLICA)
        .isPresent();
  }

  private Optional<HeadObjectResponse> head(String name, AwsRequestOverrideConfiguration limit) {
    try {
      return Optional.of(
          s3.headObject(r -> r.bucket(bucket).key(prefix + name).overrideConfiguration(limit)));
    } catch (NoSuchKeyException e) {
      return Optional.empty();
    } catch (SdkException e) {
      throw explain(Access.READ, e);
    }
  }

  @Override
  public void list(String folder, BiConsumer<String, Long> visitor) {
    list(ListObjectsV2Request.builder().prefix(prefix + folder), visitor);
  }

  @Override
  public void listAfter(String folder, String start, BiConsumer<String, Long> visitor) {
    list(
        ListObjectsV2Request.builder().prefix(prefix + folder).startAfter(prefix + start), visitor);
  }

  private void list(ListObjectsV2Request.Builder request, BiConsumer<String, Long> visitor) {
    try {
      for (var object : s3.listObjectsV2Paginator(request.bucket(bucket).build()).contents()) {
        visitor.accept(object.key().substring(prefix.length()), object.size());
      }
    } catch (SdkException e) {
      throw explain(Access.LIST, e);
    }
  }

  @Override
  public void upload(String name, Path file) throws IOException {
    var content = MoreFiles.asByteSource(file);
    try {
      if (content.size() > PART_BYTES) {
        uploadInParts(prefix + name, content);
      } else {
        s3.putObject(putRequest(name, file).build(), RequestBody.fromFile(file));
      }
    } catch (SdkException e) {
      throw explain(Access.WRITE, e);
    }
  }

  @Override
  public boolean create(String name, Path file) throws IOException {
    var request = putRequest(name, file).ifNoneMatch("*").build();
    return create(() -> s3.putObject(request, RequestBody.fromFile(file)));
  }

  private boolean create(Runnable conditionalWrite) {
    try {
      conditionalWrite.run();
      return true;
    } catch (SdkException e) {
      if (e instanceof AwsServiceException refusal && NAME_TAKEN.contains(refusal.statusCode())) {
        return false;
      }
      throw explain(Access.WRITE, e);
    }
  }

  private PutObjectRequest.Builder putRequest(String name, Path file) throws IOException {
    return PutObjectRequest.builder()
        .bucket(bucket)
        .key(prefix + name)
        .contentMD5(md5(MoreFiles.asByteSource(file)))
        .overrideConfiguration(UPLOAD_LIMIT);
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
    // A part stays out of the heap. The SDK opens it several times, and may leave it open.
    try (var streams = Closer.create()) {
      var body =
          RequestBody.fromContentProvider(
              () -> streams.register(open(part)), part.size(), "application/octet-stream");
      var response =
          s3.uploadPart(
              r ->
                  r.bucket(bucket)
                      .key(key)
                      .uploadId(id)
                      .partNumber(number)
                      .contentMD5(md5)
                      .overrideConfiguration(UPLOAD_LIMIT),
              body);
      return CompletedPart.builder().partNumber(number).eTag(response.eTag()).build();
    }
  }

  private static InputStream open(ByteSource content) {
    try {
      return content.openStream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
      throw explain(Access.READ, e);
    }
  }

  @Override
  public void delete(String name) {
    try {
      var response = s3.deleteObject(r -> r.bucket(bucket).key(prefix + name));
      noteDeletion(response.deleteMarker(), response.versionId());
    } catch (NoSuchKeyException e) {
      // Another writer was first. Only some providers report that.
    } catch (SdkException e) {
      throw explain(Access.DELETE, e);
    }
  }

  @Override
  public void delete(List<String> names) {
    for (var some : Lists.partition(names, MAX_DELETIONS)) {
      if (!deleteAtOnce(some)) {
        some.forEach(this::delete);
      }
    }
  }

  /** Returns false after a refusal. Some providers lack this request, or refuse its checksum. */
  private boolean deleteAtOnce(List<String> names) {
    var objects =
        names.stream().map(name -> ObjectIdentifier.builder().key(prefix + name).build()).toList();
    try {
      var response = s3.deleteObjects(r -> r.bucket(bucket).delete(all -> all.objects(objects)));
      response
          .deleted()
          .forEach(one -> noteDeletion(one.deleteMarker(), one.deleteMarkerVersionId()));
      return response.errors().isEmpty();
    } catch (AwsServiceException e) {
      return false;
    } catch (SdkException e) {
      throw explain(Access.DELETE, e);
    }
  }

  /** While versioning is suspended, a deletion leaves a marker without a version. */
  private void noteDeletion(@Nullable Boolean leftMarker, @Nullable String markerVersion) {
    if (!Boolean.TRUE.equals(leftMarker)) {
      deletionWarning = Optional.empty();
    } else if (markerVersion == null || markerVersion.equals("null")) {
      deletionWarning =
          Optional.of(
              "versioning is suspended in the bucket %s: a deletion frees the space of objects that were written since, but earlier versions and delete markers stay until a lifecycle rule with NoncurrentVersionExpiration and ExpiredObjectDeleteMarker removes them"
                  .formatted(bucket));
    } else {
      deletionWarning =
          Optional.of(
              "the bucket %s keeps versions, so deleted objects take space until a lifecycle rule with NoncurrentVersionExpiration removes them"
                  .formatted(bucket));
    }
  }

  @Override
  public Optional<String> deletionWarning() {
    return deletionWarning;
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
      throw explain(Access.ABORT, e);
    }
  }

  private void abort(String key, String id) {
    s3.abortMultipartUpload(r -> r.bucket(bucket).key(key).uploadId(id));
  }

  private BackupException explain(Access access, SdkException failure) {
    return failure instanceof AwsServiceException refusal
        ? S3Failures.refused(access, url(), bucket, refusal)
        : S3Failures.unanswered(access, url(), this::host, failure);
  }

  /** With its port, as the SDK has derived it from the endpoint, the region and the bucket. */
  private String host() {
    return s3.utilities().getUrl(r -> r.bucket(bucket).key("any")).getAuthority();
  }

  @Override
  public void close() {
    s3.close();
  }
}
