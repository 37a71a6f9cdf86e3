// Decodes responses. The gateway sends numbers as text, and leaves out all that is 0 or empty. IDs stay text.
import { call } from "./session.js";

/** @typedef {Awaited<ReturnType<typeof overview>>} Overview */
/** @typedef {Overview["members"][number]} Member */
/** @typedef {ReturnType<typeof vitals>} Vitals */
/** @typedef {ReturnType<typeof entry>} Entry */
/** @typedef {Pick<Entry, "key" | "value" | "lease">} Content */
/** @typedef {ReturnType<typeof tally>} Tally */
/** @typedef {ReturnType<typeof author>} Author */
/** @typedef {ReturnType<typeof lateLease>} LateLease */
/** @typedef {ReturnType<typeof load>} Load */
/** @typedef {ReturnType<typeof ownerLoad>} OwnerLoad */
/** @typedef {ReturnType<typeof tenantUsage>} Tenant */
/** @typedef {Awaited<ReturnType<typeof tenancy>>} Tenancy */
/** @typedef {ReturnType<typeof usageReport>} Usage */

/** @type {(field: Json) => number} */
const number = (field) => Number(field ?? 0);
/** @type {(field: Json) => string} */
const text = (field) => field ?? "";
/** @type {(field: Json) => string} */
const bytes = (field) => atob(field ?? "");
/** @type {(field: Json) => Json[]} */
const list = (field) => field ?? [];
/** Is missing if it is not known. @param {Json} json */
const author = (json) =>
  json ? { user: text(json.user), cause: text(json.cause), explanation: text(json.expiry?.explanation) } : undefined;

/** @param {Json} json */
const buckets = (json) =>
  list(json).map((bucket) => ({ boundMillis: number(bucket.bound_micros) / 1000, count: number(bucket.count) }));

/** @param {Json} json */
const vitals = (json) => ({
  timeMillis: number(json.time_millis),
  reads: number(json.reads),
  writes: number(json.writes),
  calls: buckets(json.call_durations),
  syncs: buckets(json.sync_durations),
  pools: list(json.pools).map((pool) => ({
    name: text(pool.name),
    usedBytes: number(pool.used_bytes),
    limitBytes: number(pool.limit_bytes),
    refusals: number(pool.refusals),
    remedy: text(pool.remedy),
  })),
  certificates: ["client", "peer"]
    .map((port) => ({ port, endMillis: number(json[`${port}_certificate_end_millis`]) }))
    .filter((each) => each.endMillis),
  storeLimitBytes: number(json.store_limit_bytes),
  diskHangs: Boolean(json.disk_hangs),
  watches: number(json.watches),
  leases: number(json.leases),
});

/** A member waits 1.5 s for the others. Until this time is over, the page shows the last health. */
const OVERVIEW_TIMEOUT_MILLIS = 4000;

export async function overview() {
  const json = await call("console/overview", {}, OVERVIEW_TIMEOUT_MILLIS);
  const committed = number(list(json.members).find((member) => member.id === json.leader)?.status?.commit_index);
  return {
    user: text(json.user),
    root: Boolean(json.root),
    readOnly: Boolean(json.read_only),
    writeRefusal: text(json.write_refusal).replace(/^(etcdserver|kelvin): /, ""),
    tenantPrefix: bytes(json.tenant_prefix),
    clusterId: text(json.cluster_id),
    memberId: text(json.member_id),
    leaderId: text(json.leader),
    revision: number(json.revision),
    compactRevision: number(json.compact_revision),
    alarms: list(json.alarms).map((alarm) => text(alarm.type)),
    members: list(json.members)
      .map(({ status = {}, ...member }) => ({
        id: text(member.id),
        name: text(member.name ?? member.peer_urls?.[0]),
        learner: Boolean(member.learner),
        peerUrl: text(member.peer_urls?.[0]),
        /** Empty if it does not answer. */
        state: text(status.state),
        running: ["VOTER", "LEARNER"].includes(status.state),
        leaderId: text(status.leader),
        term: number(status.term),
        lag: Math.max(0, committed - number(status.applied_index)),
        migration: text(status.migration?.phase),
        clusterRole: text(status.standby?.role) || "PRIMARY",
        standbyLagMillis: number(status.standby_lag_millis),
        standbyProblem: text(status.standby?.progress?.message),
        version: text(status.version),
        damage: text(status.damage),
        abstention: text(status.abstention),
        otherHistories: /** @type {string[]} */ (status.other_histories ?? []),
        storeBytes: number(status.store_size),
        logBytes: number(status.log_size),
        diskBytes: number(status.disk_size),
        freeBytes: number(status.disk_free),
        shortOfSpace: Boolean(status.short_of_space),
        /** How far the clock of each other member is ahead of this one's, unless they agree. */
        clocks: Object.entries(status.clock_offsets_millis ?? {}).map(([id, millis]) => ({
          id,
          offsetMillis: number(millis),
        })),
        holds: [...list(status.holds), ...list(status.expired_holds)].map((hold, i) => ({
          name: text(hold.name),
          destination: text(status.hold_destinations?.[hold.name]),
          expired: i >= list(status.holds).length,
          revision: number(hold.revision),
          lagRevisions: number(hold.lag_revisions),
          ageSeconds: number(hold.age_millis) / 1000,
          broken: Boolean(hold.broken),
        })),
        holdsSuspended: Boolean(status.holds_suspended),
        vitals: status.vitals ? vitals(status.vitals) : undefined,
      }))
      .sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true })),
  };
}

/**
 * A folder, or a version of a key. That of a deletion has the version 0.
 * @param {Json} json
 */
const entry = (json) => ({
  key: bytes(json.key),
  folder: Boolean(json.folder),
  value: bytes(json.value),
  valueBytes: number(json.value_bytes),
  revision: number(json.mod_revision),
  version: number(json.version),
  lease: text(json.lease),
  timeMillis: number(json.time_millis),
  author: author(json.author),
});

/** @param {string} prefix @param {{from?: string, search?: string, revision?: number, limit?: number, recursive?: boolean}} options */
export async function folder(prefix, options) {
  const json = await call("console/folder", {
    ...options,
    prefix: btoa(prefix),
    from: btoa(options.from ?? ""),
    search: btoa(options.search ?? ""),
  });
  return {
    entries: list(json.entries).map(entry),
    next: bytes(json.next),
    revision: number(json.revision),
    timeMillis: number(json.time_millis),
    prefixWritable: Boolean(json.prefix_writable),
    keyWritable: Boolean(json.key_writable),
    partlyWritable: Boolean(json.partly_writable),
    prefixReadable: Boolean(json.prefix_readable),
  };
}

/**
 * Returns the keys that were written or deleted after they were seen, each with the revision of its first such change.
 * @param {{key: string, seenRevision: number}[]} seen
 */
export async function changedAmong(seen) {
  const questions = seen.map(({ key, seenRevision }) => ({ key: btoa(key), after_revision: seenRevision }));
  const json = seen.length ? await call("console/changed", { questions }) : {};
  return new Map(list(json.keys).map((key, i) => [bytes(key), number(json.revisions?.[i])]));
}

/** @param {string} key any that the user may read */
export const currentRevision = async (key) => (await folder(key, { limit: 1 })).revision;

/** @param {string} key @param {number} revision 0 for the current one */
export const entryAt = async (key, revision) =>
  list((await call("kv/range", { key: btoa(key), revision })).kvs)
    .map(entry)
    .at(0);

/** @param {string[]} keys @param {number} revision 0 for the current one */
export const entriesAt = (keys, revision) => Promise.all(keys.map((key) => entryAt(key, revision)));

/**
 * The newest versions that are not after a revision.
 * @param {string} key @param {number} revision @param {number} limit
 */
export async function versions(key, revision, limit) {
  const json = await call("history/versions", { key: btoa(key), before_revision: revision + 1, limit });
  return { versions: list(json.versions).map((each) => entry({ ...each, ...each.kv })), more: Boolean(json.more) };
}

/** @param {number} timeMillis */
export const revisionAt = async (timeMillis) =>
  number((await call("history/revision", { time_millis: timeMillis })).position?.revision);

/** @param {Json} json */
const load = (json = {}) => ({
  name: text(json.name),
  requests: number(json.requests_per_second),
  receivedBytes: number(json.received_bytes_per_second),
  sentBytes: number(json.sent_bytes_per_second),
  watches: number(json.watches),
});

/** @param {Json} json */
const ownerLoad = (json) => ({
  kind: text(json.kind),
  name: text(json.name),
  workMillis: number(json.work_micros_per_second) / 1000,
  waitMillis: number(json.wait_micros_per_second) / 1000,
});

/** @param {Json} json */
const lateLease = ({ holder = {}, ...json }) => ({
  id: text(json.lease),
  ttlSeconds: number(json.ttl_seconds),
  gapMillis: number(json.gap_millis),
  overdue: Boolean(json.overdue),
  user: text(holder.user),
  address: text(holder.address),
  member: text(holder.member),
});

/** All figures but the watches are per second. */
export async function top() {
  const { activity = {}, pending, missing_members } = await call("console/top");
  return {
    pending: Boolean(pending),
    missingMembers: list(missing_members).map(text),
    total: load(activity.total),
    users: list(activity.users).map(load),
    addresses: list(activity.addresses).map(load),
    owners: list(activity.owners).map(ownerLoad),
    lateLeases: list(activity.late_leases).map(lateLease),
  };
}

/**
 * The reserve is only for small updates. Writes fail a little before it begins, so twice as much counts as full.
 * @param {number} used @param {number} limit 0 for none
 */
const quota = (used, limit, reserve = 0) => ({ used, limit, reserve, full: limit > 0 && used >= limit - 2 * reserve });

/** @param {Json} json */
const tenantUsage = ({ tenant, ...used }) => ({
  name: text(tenant.name),
  prefix: bytes(tenant.prefix),
  counting: Boolean(used.counting),
  users: number(used.users),
  bytes: quota(number(used.bytes), number(tenant.max_bytes), number(used.reserve_bytes)),
  keys: quota(number(used.keys), number(tenant.max_keys)),
  leases: quota(number(used.leases), number(tenant.max_leases)),
  watches: quota(number(used.watches), number(tenant.max_watches)),
  maxWriteBytesPerSecond: number(tenant.max_write_bytes_per_second),
  maxReadBytesPerSecond: number(tenant.max_read_bytes_per_second),
});

export async function tenancy() {
  const json = await call("tenant/list");
  return { tenants: list(json.tenants).map(tenantUsage), keepsAllHistory: Boolean(json.keeps_all_history) };
}

export const tenants = async () => (await tenancy()).tenants;

/** @param {Json} json */
const tally = (json = {}) => ({
  key: bytes(json.key),
  keys: number(json.keys),
  bytes: number(json.bytes),
  versions: number(json.versions),
  writes: number(json.recent_writes),
});

/** @param {Json} json */
const revisionSummary = (json) => ({
  revision: number(json.revision),
  firstRevision: number(json.first_revision),
  timeMillis: number(json.time_millis),
  firstKey: bytes(json.first_key),
  author: author(json.author),
  puts: number(json.puts),
  deletions: number(json.deletions),
});

/** @param {Json} json */
const usageReport = (json) => ({
  prefix: bytes(json.prefix),
  complete: !json.next,
  wholeHistory: Boolean(json.whole_history),
  total: tally(json.total),
  children: list(json.children).map(tally),
  largestKeys: list(json.largest_keys).map(tally),
  revisions: list(json.revisions).map(revisionSummary),
});

/** @param {string} prefix @param {{recentSeconds?: number, descend?: boolean}} options @param {(partial: Usage) => void} progress */
export async function usage(prefix, { recentSeconds, descend }, progress) {
  let json = await call("console/usage", { prefix: btoa(prefix), recent_seconds: recentSeconds, descend });
  while (json.next) {
    progress(usageReport(json));
    json = await call("console/usage", { from: json.next, descend });
  }
  return usageReport(json);
}

/**
 * Negative if the lease has ended.
 * @param {string} id
 */
export const secondsLeft = async (id) => number((await call("lease/timetolive", { ID: id })).TTL);

/** @param {string} id */
export const leaseKeys = async (id) => list((await call("lease/timetolive", { ID: id, keys: true })).keys).map(bytes);

/** @param {string} from @param {boolean} single asks only for the lease with that ID, or for its expiry */
export async function leases(from, single) {
  const json = await call("console/leases", { from, single });
  const found = list(json.leases).map(async (lease) => ({
    id: text(lease.id),
    ttlSeconds: number(lease.ttl_seconds),
    leftSeconds: await secondsLeft(lease.id),
    keys: list(lease.keys).map(bytes),
    moreKeys: Boolean(lease.more_keys),
    revocable: Boolean(lease.revocable),
  }));
  return {
    leases: await Promise.all(found),
    next: text(json.next),
    expiry: json.expiry ? revisionSummary(json.expiry) : undefined,
  };
}

/** @param {"user" | "role"} kind */
export const names = async (kind) => list((await call(`auth/${kind}/list`))[`${kind}s`]).map(text);

/** @param {string} name */
export async function user(name) {
  const json = await call("auth/user/get", { name, options: true });
  return { roles: list(json.roles).map(text), noPassword: Boolean(json.options?.no_password) };
}

/** @param {string} name */
export const rolesOf = async (name) => (await user(name)).roles;

/** @param {string} role */
export const permissions = async (role) =>
  list((await call("auth/role/get", { role })).perm).map((each) => ({
    type: text(each.permType ?? "READ"),
    key: bytes(each.key),
    end: bytes(each.range_end),
  }));

/**
 * @typedef {object} Change
 * @property {string} key
 * @property {{value: string, lease: string, revision: number}} [before] what the key must still be; none if it must not exist
 * @property {{value: string, lease: string}} [after] none to delete it
 */
