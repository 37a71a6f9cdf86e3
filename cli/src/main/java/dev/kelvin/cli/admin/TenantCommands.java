package dev.kelvin.cli.admin;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.argument.Sizes;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.output.Table;
import dev.kelvin.cli.session.Action;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.etcdserverpb.AuthStatusRequest;
import dev.kelvin.proto.tenant.Tenant;
import dev.kelvin.proto.tenant.TenantChanged;
import dev.kelvin.proto.tenant.TenantList;
import dev.kelvin.proto.tenant.TenantListRequest;
import dev.kelvin.proto.tenant.TenantUsage;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.NullMarked;

/** The command {@code tenant}. */
@NullMarked
public final class TenantCommands {
  private static final String SERVICE = "/kelvin.tenant.v1.Tenants/";
  private static final String LACK = "have tenants";
  private static final Method<TenantListRequest, TenantList> LIST =
      new Method<>(SERVICE + "List", TenantList.parser(), true, true);

  private record Limit(Option option, ObjLongConsumer<Tenant.Builder> field) {}

  private static final List<Limit> LIMITS =
      List.of(
          new Limit(
              Option.value(
                  "--max-bytes", "SIZE", "Limit for the live keys and their values, such as 8GiB."),
              Tenant.Builder::setMaxBytes),
          new Limit(
              Option.value("--max-keys", "NUMBER", "Limit for the live keys."),
              Tenant.Builder::setMaxKeys),
          new Limit(
              Option.value(
                  "--max-write-rate",
                  "SIZE",
                  "Limit for the keys and values that are put in a second."),
              Tenant.Builder::setMaxWriteBytesPerSecond),
          new Limit(
              Option.value(
                  "--max-read-rate",
                  "SIZE",
                  "Limit for what each member sends for reads in a second."),
              Tenant.Builder::setMaxReadBytesPerSecond),
          new Limit(
              Option.value("--max-leases", "NUMBER", "Limit for the leases and keys with a TTL."),
              Tenant.Builder::setMaxLeases),
          new Limit(
              Option.value("--max-watches", "NUMBER", "Limit for the watches on each member."),
              Tenant.Builder::setMaxWatches));

  private static final Option[] OPTIONS = LIMITS.stream().map(Limit::option).toArray(Option[]::new);

  public static final Command<Action> GROUP =
      Command.group(
          "tenant",
          "Manages tenants, which are prefixes with quotas.",
          Command.<Action>of(
                  "add",
                  "NAME",
                  TenantCommands::add,
                  "Adds a tenant.",
                  "A user belongs to it if the user can write only within its prefix.")
              .with(Option.value("--prefix", "PREFIX", "The keys of the tenant, such as /shop/."))
              .with(OPTIONS),
          Command.<Action>of(
                  "set",
                  "NAME",
                  TenantCommands::set,
                  "Changes limits.",
                  "The others stay. 0 is no limit.")
              .with(OPTIONS),
          Command.<Action>of(
              "list", "", TenantCommands::list, "Shows what the tenants use, and their limits."),
          Command.<Action>of(
              "remove",
              "NAME",
              TenantCommands::remove,
              "Removes a tenant. Its keys and users stay, without limits."));

  private TenantCommands() {}

  private static int add(Given given, Session session) throws IOException {
    var prefix = ByteString.copyFrom(given.bytes("--prefix"));
    if (prefix.isEmpty()) {
      throw new UsageException("tenant add needs a --prefix that is not empty, such as /shop/");
    }
    int exit = change("Add", withLimits(given).setPrefix(prefix).build(), "created", session);
    if (session.call(LIST, TenantListRequest.getDefaultInstance(), LACK).getKeepsAllHistory()) {
      session.out().flush();
      session.say(
          "nothing compacts this cluster, so the old versions of one tenant can fill the disk of all; start the members with --auto-compaction-mode space");
    }
    return exit;
  }

  private static int set(Given given, Session session) throws IOException {
    if (LIMITS.stream().noneMatch(limit -> given.has(limit.option.name()))) {
      throw new UsageException("tenant set needs a limit, such as --max-bytes 8GiB");
    }
    return change("Set", withLimits(given).build(), "updated", session);
  }

  private static int remove(Given given, Session session) throws IOException {
    return change(
        "Remove", Tenant.newBuilder().setName(given.parameter(0)).build(), "removed", session);
  }

  private static Tenant.Builder withLimits(Given given) {
    var tenant = Tenant.newBuilder().setName(given.parameter(0));
    for (var limit : LIMITS) {
      var name = limit.option.name();
      if (given.has(name)) {
        limit.field.accept(
            tenant,
            limit.option.parameter().equals("SIZE")
                ? Sizes.bytes(
                    name,
                    name.endsWith("-rate")
                        ? given.text(name).replaceFirst("/s$", "")
                        : given.text(name))
                : given.number(name));
      }
    }
    return tenant;
  }

  private static int change(String method, Tenant tenant, String done, Session session)
      throws IOException {
    session.call(new Method<>(SERVICE + method, TenantChanged.parser(), false, true), tenant, LACK);
    session.println(session.json() ? "{}" : "Tenant " + tenant.getName() + " " + done);
    boolean needsUsers =
        tenant.getMaxWriteBytesPerSecond() > 0
            || tenant.getMaxReadBytesPerSecond() > 0
            || tenant.getMaxLeases() > 0
            || tenant.getMaxWatches() > 0;
    if (needsUsers
        && !session
            .client()
            .call(Method.AUTH_STATUS, AuthStatusRequest.getDefaultInstance())
            .getEnabled()) {
      session.out().flush();
      session.say("authentication is off, so only the limits for bytes and keys hold");
    }
    return Exit.OK;
  }

  private static int list(Given given, Session session) throws IOException {
    var tenants = session.call(LIST, TenantListRequest.getDefaultInstance(), LACK).getTenantsList();
    if (session.json()) {
      var json =
          tenants.isEmpty()
              ? new Json().emptyList("tenants")
              : new Json().objects("tenants", tenants, TenantCommands::json);
      session.println(json.toString());
      return Exit.OK;
    }
    var table =
        new Table(
            "NAME",
            "PREFIX",
            "USERS",
            "SIZE",
            "KEYS",
            "LEASES",
            "WATCHES",
            "MAX WRITE RATE",
            "MAX READ RATE");
    for (var usage : tenants) {
      var tenant = usage.getTenant();
      var least = usage.getCounting() ? ">" : "";
      table.row(
          tenant.getName(),
          Bytes.readable(tenant.getPrefix()),
          Long.toString(usage.getUsers()),
          least + of(usage.getBytes(), tenant.getMaxBytes(), Bytes::size),
          least + of(usage.getKeys(), tenant.getMaxKeys(), Long::toString),
          of(usage.getLeases(), tenant.getMaxLeases(), Long::toString),
          of(usage.getWatches(), tenant.getMaxWatches(), Long::toString),
          rate(tenant.getMaxWriteBytesPerSecond()),
          rate(tenant.getMaxReadBytesPerSecond()));
    }
    session.println(table.toString().stripTrailing());
    return Exit.OK;
  }

  private static String rate(long bytesPerSecond) {
    return bytesPerSecond == 0 ? "-" : Bytes.size(bytesPerSecond) + "/s";
  }

  private static String of(long used, long limit, LongFunction<String> text) {
    return text.apply(used) + (limit == 0 ? "" : " of " + text.apply(limit));
  }

  private static void json(Json json, TenantUsage usage) {
    var tenant = usage.getTenant();
    json.always("name", tenant.getName())
        .bytes("prefix", tenant.getPrefix())
        .always("users", usage.getUsers())
        .always("bytes", usage.getBytes())
        .always("keys", usage.getKeys())
        .always("leases", usage.getLeases())
        .always("watches", usage.getWatches())
        .flag("counting", usage.getCounting())
        .number("max_bytes", tenant.getMaxBytes())
        .number("max_keys", tenant.getMaxKeys())
        .number("max_write_bytes_per_second", tenant.getMaxWriteBytesPerSecond())
        .number("max_read_bytes_per_second", tenant.getMaxReadBytesPerSecond())
        .number("max_leases", tenant.getMaxLeases())
        .number("max_watches", tenant.getMaxWatches());
  }
}
