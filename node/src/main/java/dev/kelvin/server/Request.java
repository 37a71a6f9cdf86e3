package dev.kelvin.server;

import com.google.protobuf.MessageLite;
import dev.kelvin.request.Description;
import org.jspecify.annotations.NullMarked;

/** A decoded request of a client, with what it asks for and whom it is charged to. */
@NullMarked
record Request<M extends MessageLite>(M message, Description description, Share share) {}
