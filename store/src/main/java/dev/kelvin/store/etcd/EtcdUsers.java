package dev.kelvin.store.etcd;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.kelvin.auth.AuthChanges;
import dev.kelvin.auth.AuthState;
import dev.kelvin.proto.authpb.UserAddOptions;
import dev.kelvin.proto.etcdfiles.StoredUser;
import dev.kelvin.proto.users.AuthData;
import dev.kelvin.proto.users.Role;
import dev.kelvin.proto.users.User;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/** Translates users and roles between etcd's buckets and Kelvin's one row. */
final class EtcdUsers {
  private static final int MAX_LISTED_NAMES = 10;

  private final EtcdFile file;
  private long readBytes;

  private EtcdUsers(EtcdFile file) {
    this.file = file;
  }

  static AuthState read(EtcdFile file) throws IOException {
    return new EtcdUsers(file).state();
  }

  private AuthState state() throws IOException {
    checkNames();
    var users = new TreeMap<String, User>();
    var roles = new TreeMap<String, Role>();
    file.bolt.scan(
        EtcdFile.USERS,
        (_, value) -> {
          var user = StoredUser.parseFrom(counted(value));
          users.put(
              user.getName(),
              User.newBuilder()
                  .setName(user.getName())
                  .setPasswordHash(user.getPasswordHash())
                  .setNoPassword(user.getOptions().getNoPassword())
                  .addAllRoles(user.getRolesList())
                  .build());
        });
    file.bolt.scan(
        EtcdFile.ROLES,
        (_, value) -> {
          var role = Role.parseFrom(counted(value));
          roles.put(role.getName(), role);
        });
    boolean enabled = file.authEnabled();
    // The first revision stands for a cluster without users.
    long revision =
        Math.max(
            file.number(EtcdFile.AUTH, EtcdFile.AUTH_REVISION), enabled || readBytes > 0 ? 2 : 1);
    return AuthState.decode(
        AuthData.newBuilder()
            .setEnabled(enabled)
            .setRevision(revision)
            .setEnabledRevision(enabled ? revision : 0)
            .addAllUsers(users.values())
            .addAllRoles(roles.values())
            .build()
            .toByteArray());
  }

  /** etcd 3.5 and 3.6 take any bytes as a name. */
  private void checkNames() throws IOException {
    var names = new ArrayList<String>();
    for (var bucket : List.of(EtcdFile.USERS, EtcdFile.ROLES)) {
      var kind = bucket.equals(EtcdFile.USERS) ? "user" : "role";
      file.bolt.scan(
          bucket,
          (name, _) -> {
            if (names.size() < MAX_LISTED_NAMES && !ByteString.copyFrom(name).isValidUtf8()) {
              names.add("%s $'%s'".formatted(kind, TextFormat.escapeBytes(name)));
            }
          });
    }
    if (!names.isEmpty()) {
      throw new UnusableFileException(
          file.path,
          "has names that are not UTF-8, which Kelvin cannot take: %s. In etcd, add each again under a name in UTF-8, and then delete it"
              .formatted(String.join(", ", names)));
    }
  }

  private byte[] counted(byte[] value) throws UnusableFileException {
    readBytes += value.length;
    if (readBytes > AuthChanges.MAX_BYTES) {
      throw new UnusableFileException(
          file.path,
          "has more than %d MiB of users and roles: delete some in etcd"
              .formatted(AuthChanges.MAX_BYTES >> 20));
    }
    return value;
  }

  static void write(AuthState state, BoltWriter file) throws IOException {
    file.bucket(EtcdFile.AUTH)
        .put(EtcdFile.AUTH_ENABLED, new byte[] {(byte) (state.enabled() ? 1 : 0)});
    file.bucket(EtcdFile.AUTH).put(EtcdFile.AUTH_REVISION, Longs.toByteArray(state.revision()));
    var users = file.bucket(EtcdFile.USERS);
    for (var user : sorted(state.users(), User::getNameBytes)) {
      users.put(
          user.getName(),
          StoredUser.newBuilder()
              .setName(user.getName())
              .setPasswordHash(user.getPasswordHash())
              .addAllRoles(user.getRolesList())
              .setOptions(UserAddOptions.newBuilder().setNoPassword(user.getNoPassword()))
              .build()
              .toByteArray());
    }
    var roles = file.bucket(EtcdFile.ROLES);
    for (var role : sorted(state.roles(), Role::getNameBytes)) {
      roles.put(role.getName(), role.toByteArray());
    }
  }

  /** Java's order of strings is not that of their bytes. */
  private static <T> List<T> sorted(List<T> all, Function<T, ByteString> name) {
    return all.stream()
        .sorted(Comparator.comparing(name, ByteString.unsignedLexicographicalComparator()))
        .toList();
  }
}
