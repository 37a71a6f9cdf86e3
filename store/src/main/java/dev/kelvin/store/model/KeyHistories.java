package dev.kelvin.store.model;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.Author;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The versions of keys in one state of a store, with those that the pin of an undo keeps. It is
 * fastest if the keys are asked for in their order.
 */
@NullMarked
public interface KeyHistories extends AutoCloseable {
  /** The versions of one key, with its deletions. They come without values. */
  interface Versions {
    ByteString key();

    /** Returns the last one that is not after a revision. */
    @Nullable Version at(long revision);

    /** Returns the first one after a revision. */
    @Nullable Version after(long revision);
  }

  long revision();

  /** Returns why the undo with this pin cannot read a revision. */
  @Nullable ApiError refusal(long revision, long pinId);

  /** Returns the first key that has versions, from this one on. */
  @Nullable Versions first(ByteString from);

  Versions of(ByteString key);

  ByteString value(Version version);

  int valueBytes(Version version);

  Optional<Author> author(long revision);

  /** Whether a lease has only keys in a set now. */
  boolean isWithin(long lease, KeyRanges keys);

  @Override
  void close();
}
