package dev.kelvin.server.undo;

import dev.kelvin.proto.undo.UndoCursor;
import dev.kelvin.store.tenant.TenantRules;
import dev.kelvin.store.tenant.Tenants;
import dev.kelvin.text.Bytes;

/**
 * Adds up changes, to tell before the first write whether there is room for all of them. They come
 * in the order of their keys, and so tenant by tenant.
 */
final class Room {
  private final Tenants tenants;
  private final UndoCursor.Builder cursor;
  private final UndoCursor.Growth.Builder growth;

  Room(Tenants tenants, UndoCursor.Builder cursor) {
    this.tenants = tenants;
    this.cursor = cursor;
    growth = cursor.getGrowthBuilder();
  }

  void add(Change change) {
    var owner = tenants.ofKey(change.key());
    var name = owner == null ? "" : owner.name();
    if (!name.equals(growth.getTenant())) {
      finishTenant();
      growth.setTenant(name);
    }
    long bytes = change.addedBytes();
    int keys = (change.creates() ? 1 : 0) - (change.deletes() ? 1 : 0);
    growth
        .setKeys(growth.getKeys() + keys)
        .setBytes(growth.getBytes() + bytes)
        .setAddedKeys(growth.getAddedKeys() + Math.max(0, keys))
        .setAddedBytes(growth.getAddedBytes() + Math.max(0, bytes))
        .setRequestBytes(growth.getRequestBytes() + change.requestBytes());
  }

  /** Compares the sums of the last tenant with its limits. */
  void finishTenant() {
    var account = tenants.named(growth.getTenant());
    if (account != null) {
      var row = account.row();
      long maxKeys = row.getTenant().getMaxKeys();
      long maxBytes = row.getTenant().getMaxBytes();
      long reserveBytes = TenantRules.reserveBytes(maxBytes);
      long keys = row.getKeys() + growth.getKeys();
      long bytes = row.getBytes() + growth.getBytes();
      long addedKeys = growth.getAddedKeys();
      long addedBytes = growth.getAddedBytes();
      if (maxKeys > 0 && addedKeys > 0 && row.getKeys() + addedKeys > maxKeys) {
        tight(keys > maxKeys, "%d keys, and its limit is %d".formatted(keys, maxKeys));
      }
      if (maxBytes > 0 && addedBytes > 0 && row.getBytes() + addedBytes > maxBytes - reserveBytes) {
        tight(
            bytes > maxBytes - reserveBytes,
            "%s, and its limit is %s, of which %s are for small updates"
                .formatted(Bytes.size(bytes), Bytes.size(maxBytes), Bytes.size(reserveBytes)));
      }
    }
    growth.clearKeys().clearBytes().clearAddedKeys().clearAddedBytes();
  }

  private void tight(boolean exceeded, String result) {
    growth.setShrinksFirst(true);
    if (exceeded) {
      obstruct("tenant %s would have %s; raise the limit".formatted(growth.getTenant(), result));
    }
  }

  /** Compares all changes with what the store can take while it keeps the undo's revision. */
  void checkStore(long roomBytes, long revision) {
    if (growth.getRequestBytes() > roomBytes) {
      obstruct(
          ("the writes need %s, and the members have room for %s while they keep the history from"
                  + " revision %d on; give them larger volumes or a higher quota, or take a longer"
                  + " prefix")
              .formatted(Bytes.size(growth.getRequestBytes()), Bytes.size(roomBytes), revision));
    }
  }

  private void obstruct(String reason) {
    if (cursor.getPlan().getObstacle().isEmpty()) {
      cursor.getPlanBuilder().setObstacle(reason);
    }
  }
}
