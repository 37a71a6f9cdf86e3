package dev.kelvin.cli.history;

import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Exchange;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeStreamResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Streams the keys of a revision from the cluster. It continues at another node if its own fails.
 */
@NullMarked
public final class RevisionCursor implements KeySource.Cursor {
  public static final Method<RangeRequest, RangeStreamResponse> RANGE_STREAM =
      new Method<>("KV/RangeStream", RangeStreamResponse.parser(), true, true);

  private final Session session;
  private final RangeRequest.Builder unread;
  private Iterator<KeyValue> part = Collections.emptyIterator();
  private @Nullable Exchange<RangeRequest, RangeStreamResponse> stream;

  private RevisionCursor(Session session, RangeRequest.Builder unread) {
    this.session = session;
    this.unread = unread;
  }

  static KeySource source(Session session, long revision) {
    return (key, end) ->
        new RevisionCursor(
            session, RangeRequest.newBuilder().setKey(key).setRangeEnd(end).setRevision(revision));
  }

  @Override
  public @Nullable KeyValue next() {
    while (!part.hasNext()) {
      var response = receive();
      if (response == null) {
        return null;
      }
      part = response.getRangeResponse().getKvsList().iterator();
    }
    var kv = part.next();
    unread.setKey(kv.getKey().concat(Keys.ZERO));
    return kv;
  }

  private @Nullable RangeStreamResponse receive() {
    long deadlineNanos = 0;
    for (boolean first = true; ; first = false) {
      if (stream == null) {
        stream = session.client().open(RANGE_STREAM, unread.build(), true);
      }
      var endpoint = stream.endpoint();
      String failure;
      try {
        return stream.next();
      } catch (IOException e) {
        failure = endpoint + " " + e.getMessage();
      } catch (ServerException e) {
        close();
        if (ApiError.isOfStandby(String.valueOf(e.getMessage())) && !unread.getSerializable()) {
          // A standby has the same keys at this revision.
          unread.setSerializable(true);
          continue;
        }
        if (session.throttling().waitIfAsked(e)) {
          deadlineNanos = System.nanoTime() + session.timeout().toNanos();
          continue;
        }
        throwIfPermanent(e);
        failure = endpoint + " says: " + e.getMessage();
      }
      close();
      if (first) {
        deadlineNanos = System.nanoTime() + session.timeout().toNanos();
      } else if (System.nanoTime() >= deadlineNanos) {
        throw new FailedException(Exit.NO_ENDPOINT, "cannot read the keys: " + failure);
      }
      if (session.client().endpoint().equals(endpoint)) {
        session.client().moveOn();
      }
      session.pause();
    }
  }

  static FailedException compacted(long revision) {
    return new FailedException(
        Exit.FAILURE,
        "revision %d is compacted; take a later one, or a backup: see kelvin backup restore --help"
            .formatted(revision));
  }

  private void throwIfPermanent(ServerException e) {
    if (ApiError.COMPACTED.text().equals(e.getMessage())) {
      throw compacted(unread.getRevision());
    }
    if (e.code() != ServerException.UNAVAILABLE
        && e.code() != ServerException.CANCELLED
        && e.code() != ServerException.RESOURCE_EXHAUSTED
        && !ApiError.isNotCarriedOut(e.getMessage())) {
      throw e;
    }
  }

  @Override
  public void close() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }
}
