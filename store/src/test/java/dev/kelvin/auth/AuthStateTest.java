package dev.kelvin.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.request.Description;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AuthStateTest {
  private static final ByteString ONE_KEY = ByteString.EMPTY;

  private final AuthState state = Users.rootAndAnn();
  private final Principal root = Users.client(state, "root");
  private final Principal ann = Users.client(state, "ann");
  private final Map<Long, List<ByteString>> leases =
      Map.of(1L, List.of(bytes("ab"), bytes("ac")), 2L, List.of(bytes("ab"), bytes("b")));

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static ApiError keys(RequestRights rights, MessageLite request) {
    return rights.keys(Description.of(request));
  }

  private RequestRights rights(Principal client) {
    return new RequestRights(
        state,
        client,
        (lease, keys) -> leases.getOrDefault(lease, List.of()).stream().allMatch(keys::contains));
  }

  private static PutRequest.Builder put(String key) {
    return PutRequest.newBuilder().setKey(bytes(key));
  }

  private static DeleteRangeRequest.Builder delete(String key, String end) {
    return DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
  }

  private static RangeRequest range(String key, String end) {
    return RangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)).build();
  }

  @Test
  void everybodyMayDoEverythingWhileItIsOff() {
    var off = Users.after(state, Users.DISABLE);
    for (var client : List.of(Principal.NOBODY, Principal.UNIDENTIFIED, ann)) {
      assertNull(off.known(client));
      assertNull(off.admin(client));
      assertNull(off.read(client, bytes("x"), ONE_KEY));
      assertNull(off.write(client, bytes("x"), ONE_KEY));
    }
  }

  @Test
  void saysWhyAClientIsRefused() {
    assertEquals(ApiError.USER_EMPTY, state.known(Principal.NOBODY));
    assertEquals(ApiError.USER_EMPTY, state.admin(Principal.NOBODY));
    assertEquals(ApiError.USER_EMPTY, state.read(Principal.NOBODY, bytes("a"), ONE_KEY));
    assertEquals(ApiError.INVALID_AUTH_TOKEN, state.known(Principal.UNIDENTIFIED));
    assertEquals(
        ApiError.INVALID_AUTH_TOKEN, state.write(Principal.UNIDENTIFIED, bytes("a"), ONE_KEY));

    var stranger = Users.client(state, "stranger");
    assertEquals(ApiError.USER_NOT_FOUND, state.admin(stranger));
    assertEquals(ApiError.PERMISSION_DENIED, state.read(stranger, bytes("a"), ONE_KEY));

    assertNull(state.known(ann));
    assertEquals(ApiError.PERMISSION_DENIED, state.admin(ann));
    assertNull(state.admin(root));
    assertNull(state.write(root, bytes("\0"), bytes("\0")));
  }

  @Test
  void aClientWhoWasIdentifiedBeforeAChangeMustLogInAgain() {
    var later = Users.after(state, Users.addRole("new"));
    assertEquals(ApiError.OLD_AUTH_REVISION, later.read(ann, bytes("a"), ONE_KEY));
    assertEquals(ApiError.OLD_AUTH_REVISION, later.write(root, bytes("a"), ONE_KEY));
    assertNull(later.read(Users.client(later, "ann"), bytes("a"), ONE_KEY));
  }

  @Test
  void checksTheWholeRangeAndWhatIsToldOfEarlierValues() {
    assertNull(keys(rights(ann), range("a", "c")));
    assertEquals(ApiError.PERMISSION_DENIED, keys(rights(ann), range("a", "c\0")));
    assertNull(keys(rights(ann), delete("a", "b").setPrevKv(true).build()));
    assertEquals(ApiError.PERMISSION_DENIED, keys(rights(ann), delete("a", "ba").build()));

    var writer =
        Users.after(
            state,
            Users.addRole("writer"),
            Users.permit("writer", Permission.Type.WRITE, "w", ""),
            Users.add("will", ""),
            Users.grant("will", "writer"));
    var will = new RequestRights(writer, Users.client(writer, "will"), (_, _) -> true);
    assertNull(keys(will, put("w").build()));
    assertNull(keys(will, delete("w", "").build()));
    assertEquals(ApiError.PERMISSION_DENIED, keys(will, put("w").setPrevKv(true).build()));
    assertEquals(ApiError.PERMISSION_DENIED, keys(will, delete("w", "").setPrevKv(true).build()));
  }

  @Test
  void aLeaseBelongsToWhoeverMayWriteAllItsKeys() {
    assertNull(rights(ann).revoke(1));
    assertNull(rights(ann).revoke(3), "without keys");
    assertNull(rights(root).revoke(2));
    assertEquals(ApiError.PERMISSION_DENIED, rights(ann).revoke(2));
    assertEquals(ApiError.USER_EMPTY, rights(Principal.NOBODY).revoke(1));
    assertNull(keys(rights(ann), put("a").setLease(1).build()));
    assertEquals(ApiError.PERMISSION_DENIED, keys(rights(ann), put("a").setLease(2).build()));
  }

  @Test
  void aTransactionNeedsTheRightsForBothBranchesAndItsCompares() {
    var allowed = RequestOp.newBuilder().setRequestPut(put("a")).build();
    var forbidden = RequestOp.newBuilder().setRequestPut(put("b")).build();
    var compare = Compare.newBuilder().setKey(bytes("b"));
    var txn = TxnRequest.newBuilder().addCompare(compare).addSuccess(allowed);
    assertNull(keys(rights(ann), txn.build()));
    assertEquals(
        ApiError.PERMISSION_DENIED, keys(rights(ann), txn.clone().addFailure(forbidden).build()));
    assertEquals(
        ApiError.PERMISSION_DENIED,
        keys(rights(ann), txn.clone().addCompare(compare.clone().setKey(bytes("c"))).build()));
    var inner = TxnRequest.newBuilder().addFailure(forbidden);
    var nested = RequestOp.newBuilder().setRequestTxn(inner);
    assertEquals(
        ApiError.PERMISSION_DENIED, keys(rights(ann), txn.clone().addSuccess(nested).build()));
  }

  @Test
  void comesBackAsItWasStored() throws InvalidProtocolBufferException {
    var stored = AuthState.decode(state.encode());
    assertEquals(state.data(), stored.data());
    assertNull(stored.write(ann, bytes("ab"), ONE_KEY));
  }
}
