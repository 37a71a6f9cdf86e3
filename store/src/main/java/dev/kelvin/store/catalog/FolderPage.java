package dev.kelvin.store.catalog;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.proto.console.FolderRequest;
import dev.kelvin.proto.console.FolderResponse;
import dev.kelvin.store.model.Catalog;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.JournalRows;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Reads a page of a folder. Unless it lists or searches the folders below, it seeks past them, so
 * their keys cost nothing.
 */
final class FolderPage {
  private static final int MAX_ENTRIES = 1000;

  private final DatabaseSource source;
  private final Folder folder;
  private final FolderRequest request;
  private final long limit;
  private final String search;
  private final FolderResponse.Builder page = FolderResponse.newBuilder();

  /**
   * Of the values, and of all keys that were read: also those that do not exist at the revision.
   */
  private long bytes;

  FolderPage(DatabaseSource source, FolderRequest request, KeyRanges readable) {
    this.source = source;
    this.request = request;
    folder = new Folder(request.getPrefix(), readable);
    limit = request.getLimit() > 0 ? Math.min(request.getLimit(), MAX_ENTRIES) : MAX_ENTRIES;
    search = folded(request.getSearch());
    page.setRevision(request.getRevision() > 0 ? request.getRevision() : source.revision());
  }

  FolderResponse.Builder read() {
    var span = folder.spanFrom(request.getFrom());
    while (span != null) {
      span = folder.spanFrom(scan(span));
    }
    return page.setTimeMillis(new JournalRows(source).timeMillis(page.getRevision()));
  }

  /** Adds entries up to the next folder. Returns where to go on, or null at the end of the page. */
  private @Nullable ByteString scan(Folder.Span span) {
    try (var rows = source.walk(span.from(), span.end(), page.getRevision())) {
      while (rows.next()) {
        var key = rows.key();
        if (bytes >= Catalog.PAGE_BYTES || (rows.exists() && page.getEntriesCount() == limit)) {
          page.setNext(key);
          return null;
        }
        bytes += key.size();
        if (!rows.exists() || !matches(key)) {
          continue;
        }
        var child = folder.child(key);
        if (!request.getRecursive() && search.isEmpty() && folder.isFolder(child)) {
          page.addEntriesBuilder().setKey(child).setFolder(true);
          return Folder.after(child);
        }
        add(key, rows.version());
      }
    }
    return span.end();
  }

  private boolean matches(ByteString key) {
    return search.isEmpty() || folded(key.substring(folder.prefix().size())).contains(search);
  }

  /** Returns a character for each byte, with a to z for A to Z. */
  private static String folded(ByteString text) {
    var bytes = text.toByteArray();
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] >= 'A' && bytes[i] <= 'Z') {
        bytes[i] = (byte) Character.toLowerCase(bytes[i]);
      }
    }
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private void add(ByteString key, Version version) {
    var entry =
        page.addEntriesBuilder()
            .setKey(key)
            .setModRevision(version.mod())
            .setVersion(version.version())
            .setLease(version.lease())
            .setValueBytes(source.valueSize(version));
    if (request.getRecursive()) {
      entry.setValue(source.withValue(version).value());
      bytes += entry.getValueBytes();
    }
  }
}
