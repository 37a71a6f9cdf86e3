package dev.kelvin.server.undo;

import static dev.kelvin.server.undo.RefusedException.require;
import static dev.kelvin.server.undo.RefusedException.requireCursor;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.journal.UndoPin;
import dev.kelvin.proto.journal.UndoPinCommand;
import dev.kelvin.proto.undo.UndoCursor;
import dev.kelvin.proto.undo.UndoRequest;
import dev.kelvin.proto.undo.UndoResponse;
import dev.kelvin.proto.undo.UndoStage;
import dev.kelvin.request.Description;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.server.check.Access;
import dev.kelvin.server.check.Limits;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.KeyHistories;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A request for a step of an undo or an import, with its client. It checks the request and its
 * cursor, and decides what the member has to write before it answers.
 *
 * @param roomBytes what can be written while the history from a revision on stays
 */
public record Undo(
    UndoRequest request, Caller caller, Access access, Limits limits, LongUnaryOperator roomBytes) {
  /** About the most that a response or a transaction takes. */
  public static final int STEP_BYTES = Source.STEP_BYTES;

  private static final int MAX_KEYS = 128;
  private static final int MAX_REVISIONS = 100_000;
  private static final long RENEWAL_MILLIS = 60_000;

  /** What a step comes to. */
  public sealed interface Result {}

  /** The step is refused, and has changed nothing. */
  public record Refused(ApiError error) implements Result {}

  /**
   * What to propose, in this order, and what to answer.
   *
   * @param retry the answer if the transaction finds a key changed; the client then repeats the
   *     step
   */
  public record Step(
      @Nullable UndoPinCommand pin,
      @Nullable TxnRequest txn,
      UndoResponse response,
      UndoResponse retry)
      implements Result {}

  /** Returns the refusal of a request that has too many parts to be kept. */
  public static @Nullable ApiError sizeRefusal(UndoRequest request) {
    return request.getKeysCount() <= MAX_KEYS
            && request.getRevisionsCount() <= MAX_REVISIONS
            && request.getFile().getEntriesCount() <= UndoStep.MAX_TXN_KEYS
        ? null
        : ApiError.invalidArgument(
            "a step of an undo takes up to %d keys, %d revisions and %d entries of a file"
                .formatted(MAX_KEYS, MAX_REVISIONS, UndoStep.MAX_TXN_KEYS));
  }

  /** Reads the disk. */
  public Result read(Reader reader, long nowMillis) {
    try {
      check(reader);
      var end =
          request.getKeysList().stream()
              .max(Source.ORDER)
              .map(last -> last.concat(KeyPrefix.ZERO))
              .orElse(new KeyPrefix(request.getPrefix()).end());
      Step step =
          reader.history(
              past -> {
                try (var store = past.keys(end)) {
                  return step(reader, store, nowMillis);
                }
              });
      // The rights must be at least as new as the data.
      var refusal = access.refusal(request, caller);
      return refusal == null ? step : new Refused(refusal);
    } catch (RefusedException e) {
      return new Refused(e.error);
    }
  }

  private void check(Reader reader) {
    boolean byAuthor = !request.getAuthor().isEmpty();
    int sources = (request.hasFile() ? 1 : 0) + (byAuthor ? 1 : 0);
    require(
        sources + Math.min(1, request.getRevisionsCount()) <= 1,
        "an undo takes only one of file, author and revisions");
    require(
        request.getKeysCount() == 0 || (request.getPrefix().isEmpty() && !request.hasFile()),
        "keys goes with neither prefix nor file");
    require(
        request.getKeysList().stream().noneMatch(ByteString::isEmpty),
        "keys must have no empty key");
    require(
        request.getSourceRevision() >= (request.hasFile() ? 0 : 1)
            && request.getPreviewRevision() >= 0,
        "source_revision must be at least 1, and preview_revision must not be negative");
    if (byAuthor && !Journals.hasAuthors(reader.journal())) {
      throw new RefusedException(ApiError.OLD_FORMAT);
    }
  }

  private UndoCursor cursor(long revision) {
    if (request.getCursor().isEmpty()) {
      long preview = request.getPreviewRevision();
      var first = UndoCursor.newBuilder();
      first.getPlanBuilder().setRevision(preview == 0 ? revision : preview);
      return first.setStage(request.hasFile() ? UndoStage.PLANNING : UndoStage.SURVEYING).build();
    }
    try {
      return DiscardUnknownFieldsParser.wrap(UndoCursor.parser()).parseFrom(request.getCursor());
    } catch (InvalidProtocolBufferException e) {
      return UndoCursor.getDefaultInstance();
    }
  }

  private Step step(Reader reader, KeyHistories store, long nowMillis) {
    var cursor = cursor(store.revision());
    long previewRevision = cursor.getPlan().getRevision();
    int stage = cursor.getStageValue();
    boolean writes = stage >= UndoStage.PLANNED_VALUE;
    requireCursor(
        previewRevision > 0
            && stage >= 0
            && stage < UndoStage.DONE_VALUE
            && (stage == UndoStage.WRITING_VALUE || !cursor.getCommits()));
    require(request.getWrite() || !writes, "the plan is complete; set write to carry it out");
    if (writes && !isWritable()) {
      throw new RefusedException(access.rights(caller).denial());
    }
    var pin = pin(reader, previewRevision, nowMillis);
    var held =
        reader.journal().getUndoPinsList().stream()
            .filter(other -> other.getId() == pin.getId())
            .findAny();
    var retry = response(cursor, UndoResponse.newBuilder());
    if (cursor.getStage() == UndoStage.RELEASING) {
      var release = UndoPinCommand.newBuilder().setRelease(pin.getId()).build();
      var done = retry.toBuilder().setStage(UndoStage.DONE).clearCursor().build();
      return new Step(held.isPresent() ? release : null, null, done, retry);
    }
    requireReadable(store, previewRevision, pin.getId());
    if (!request.hasFile()) {
      requireReadable(store, request.getSourceRevision(), pin.getId());
    }
    var next = cursor.toBuilder();
    var step = new UndoStep(this, next, reader, store);
    var found = step.run();
    boolean fresh =
        held.filter(old -> Math.abs(nowMillis - old.getTimeMillis()) < RENEWAL_MILLIS).isPresent();
    // One transaction cannot stop halfway. So it also works beside members that know no pins.
    boolean pins = writes && !fresh && cursor.getPlan().getTransactions() > 1;
    var take = pins ? UndoPinCommand.newBuilder().setTake(pin).build() : null;
    return new Step(take, step.transaction(), response(next.build(), found), retry);
  }

  private void requireReadable(KeyHistories store, long revision, long pinId) {
    var refusal =
        revision < access.firstRevision(caller)
            ? ApiError.COMPACTED
            : store.refusal(revision, pinId);
    if (refusal != null) {
      throw new RefusedException(refusal);
    }
  }

  /**
   * The same user finds the pin again with the same keys and source, at any member. An import that
   * is begun again takes over the pin of the one before.
   */
  private UndoPin pin(Reader reader, long previewRevision, long nowMillis) {
    var user = access.user(caller);
    var tenant = reader.tenants().ofUser(access.state(), user);
    var identity =
        UndoRequest.newBuilder()
            .setPrefix(request.getPrefix())
            .addAllKeys(request.getKeysList())
            .setSourceRevision(request.hasFile() ? 0 : oldestRevision(previewRevision));
    var sha = Hashing.sha256();
    var id = sha.newHasher().putBytes(identity.build().toByteArray()).putString(user, UTF_8);
    var owner = tenant == null ? "user " + user : "tenant " + tenant.name();
    return UndoPin.newBuilder()
        .setId(id.hash().asLong())
        .setOwner(sha.hashString(owner, UTF_8).asLong())
        .setRevision(oldestRevision(previewRevision))
        .setTimeMillis(nowMillis)
        .build();
  }

  private UndoResponse response(UndoCursor cursor, UndoResponse.Builder found) {
    cursor.getPendingList().stream()
        .filter(pending -> pending.getKey().isEmpty())
        .forEach(pending -> found.addTxnEntries(pending.getEntry()));
    return found
        .setStage(cursor.getStage())
        .setCursor(cursor.toByteString())
        .setPlan(cursor.getPlan())
        .setResult(cursor.getResult())
        .setTxnKeys(cursor.getCommits() ? cursor.getPendingCount() : 0)
        .setNextEntry(cursor.getEntry())
        .setMaxValueBytes(limits.maxRequestBytes())
        .build();
  }

  long oldestRevision(long previewRevision) {
    return request.hasFile()
        ? previewRevision
        : Math.min(previewRevision, request.getSourceRevision());
  }

  boolean isWritable() {
    var writable = access.rights(caller).writable();
    return Description.of(request).keys().stream()
        .allMatch(keys -> writable.contains(keys.key(), keys.end()));
  }

  /** Also true for a user who may not write the keys at all, and only looks at the plan. */
  boolean mayGive(long lease, KeyHistories store) {
    var put = PutRequest.newBuilder().setLease(lease).build();
    return !access.isOn()
        || (access.leaseRefusal(put, Description.of(put), caller) == null
            && store.isWithin(lease, access.rights(caller).writable()))
        || !isWritable();
  }
}
