package dev.kelvin.server;

import dev.kelvin.request.Description;
import dev.kelvin.store.command.CommandKind;
import org.jspecify.annotations.NullMarked;

/**
 * A request on its way into the log.
 *
 * @param payload what is proposed
 * @param quotaBytes what it takes of the space quota, as far as the request says
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent")
record Write(CommandKind kind, Request<?> request, byte[] payload, long quotaBytes) {
  Share share() {
    return request.share();
  }

  Description description() {
    return request.description();
  }
}
