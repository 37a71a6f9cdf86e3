package dev.kelvin.operator.tenant;

import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.KVGrpc.KVImplBase;
import dev.kelvin.proto.tenant.Tenant;
import dev.kelvin.proto.tenant.TenantChanged;
import dev.kelvin.proto.tenant.TenantList;
import dev.kelvin.proto.tenant.TenantListRequest;
import dev.kelvin.proto.tenant.TenantUsage;
import dev.kelvin.proto.tenant.TenantsGrpc.TenantsImplBase;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/** The tenants and keys of a node. It refuses nothing, so a test sees all that is asked of it. */
final class FakeTenants extends TenantsImplBase {
  final Map<String, Tenant> rows = new ConcurrentHashMap<>();
  final NavigableSet<String> keys = new ConcurrentSkipListSet<>();

  final KVImplBase keyService =
      new KVImplBase() {
        @Override
        public void deleteRange(DeleteRangeRequest q, StreamObserver<DeleteRangeResponse> to) {
          keys.subSet(q.getKey().toStringUtf8(), q.getRangeEnd().toStringUtf8()).clear();
          answer(to, DeleteRangeResponse.getDefaultInstance());
        }
      };

  private static <A> void answer(StreamObserver<A> to, A answer) {
    to.onNext(answer);
    to.onCompleted();
  }

  @Override
  public void add(Tenant tenant, StreamObserver<TenantChanged> to) {
    rows.put(tenant.getName(), tenant);
    answer(to, TenantChanged.getDefaultInstance());
  }

  @Override
  public void set(Tenant tenant, StreamObserver<TenantChanged> to) {
    rows.computeIfPresent(tenant.getName(), (_, row) -> row.toBuilder().mergeFrom(tenant).build());
    answer(to, TenantChanged.getDefaultInstance());
  }

  @Override
  public void remove(Tenant tenant, StreamObserver<TenantChanged> to) {
    rows.remove(tenant.getName());
    answer(to, TenantChanged.getDefaultInstance());
  }

  @Override
  public void list(TenantListRequest request, StreamObserver<TenantList> to) {
    var list = TenantList.newBuilder();
    for (var row : rows.values()) {
      long count = keys.stream().filter(k -> k.startsWith(row.getPrefix().toStringUtf8())).count();
      list.addTenants(TenantUsage.newBuilder().setTenant(row).setKeys(count));
    }
    answer(to, list.build());
  }
}
