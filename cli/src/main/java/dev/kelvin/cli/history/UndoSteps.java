package dev.kelvin.cli.history;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.client.UnknownOutcomeException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.undo.UndoRequest;
import dev.kelvin.proto.undo.UndoResponse;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Asks the members for one step of an undo after the other, and again after a lost answer. */
@NullMarked
final class UndoSteps {
  private static final Method<UndoRequest, UndoResponse> STEP =
      new Method<>("/kelvin.undo.v1.Undo/Step", UndoResponse.parser(), true, true);

  /** For the first try of a transaction. A failure must tell whether that can have written. */
  private static final Method<UndoRequest, UndoResponse> STEP_ONCE =
      new Method<>(STEP.path(), STEP.answer(), false, true);

  private final Session session;
  private final UndoRequest.Builder request;
  private final @Nullable FileEntries file;
  private UndoResponse last = UndoResponse.getDefaultInstance();
  private boolean unanswered;

  UndoSteps(Session session, UndoRequest.Builder request, @Nullable FileEntries file) {
    this.session = session;
    this.request = request;
    this.file = file;
  }

  UndoResponse last() {
    return last;
  }

  /** Whether a transaction may be written that {@link #last} does not count. */
  boolean isInDoubt() {
    return unanswered;
  }

  UndoResponse next(boolean write) throws IOException {
    request.setWrite(write).setCursor(last.getCursor());
    if (file != null && !last.getCursor().isEmpty()) {
      file.fill(request.getFileBuilder(), last);
    }
    try {
      last = call(last.getTxnKeys() > 0 ? STEP_ONCE : STEP);
    } catch (UnknownOutcomeException e) {
      unanswered = true;
      session.client().moveOn();
      last = call(STEP);
    }
    unanswered = false;
    return last;
  }

  private UndoResponse call(Method<UndoRequest, UndoResponse> method) {
    for (int asked = 1; ; asked++) {
      try {
        return session.throttling().call(method, request.build());
      } catch (ServerException e) {
        if (ApiError.COMPACTED.text().equals(e.getMessage())) {
          throw RevisionCursor.compacted(oldestRevision());
        }
        if (e.code() != ServerException.UNIMPLEMENTED) {
          throw e;
        }
        if (asked >= session.endpoints().size()) {
          throw new FailedException(
              Exit.FAILURE,
              session.client().endpoint() + " cannot undo or import; this needs Kelvin 0.7.0");
        }
        session.client().moveOn();
      }
    }
  }

  private long oldestRevision() {
    long preview = Math.max(request.getPreviewRevision(), last.getPlan().getRevision());
    long source = request.getSourceRevision();
    return request.hasFile() || (preview != 0 && preview < source) ? preview : source;
  }
}
