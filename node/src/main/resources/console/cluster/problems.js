// Says what is wrong with a cluster. Commands stand between backticks.
import { count, duration, hexId, number, size } from "../shared/format.js";
import { STALE_SECONDS } from "./backups.js";

/** The backup of an idle primary notes the time once a minute. */
const STANDBY_SILENCE_SECONDS = 150;
/** @import {Member, Overview, Tenancy, Tenant} from "../shared/api.js" */
/** @import {Backup} from "./backups.js" */
/** @import {Sample} from "./samples.js" */
/** @typedef {{level: "error" | "warning", title: string, remedy: string}} Problem */

const FULL_SHARE = 0.85;
const LISTED_TENANTS = 5;
const LAG_ENTRIES = 5000;
const CERTIFICATE_SECONDS = 7 * 86400;
const SLOW_SYNC_MILLIS = 500;
const FREE_SPACE = "Delete keys (see Usage), and run `kelvin compact now`, which discards all history.";

/** @type {(title: string, remedy: string) => Problem} */
const error = (title, remedy) => ({ level: "error", title, remedy });
/** @type {(title: string, remedy: string) => Problem} */
const warning = (title, remedy) => ({ level: "warning", title, remedy });

/** @param {Overview} overview @param {Sample[]} samples */
function* ofCluster({ members, leaderId, alarms }, samples) {
  const voters = members.filter((member) => !member.learner);
  const running = voters.filter((member) => member.running).length;
  const quorum = Math.floor(voters.length / 2) + 1;
  if (!leaderId && running < quorum) {
    yield error(
      `No quorum: ${running} of ${voters.length} voters can be reached, and writes need ${quorum}.`,
      "Start the missing members, or mend the network. Only if they are lost for good, follow “Quorum lost for good” in the manual.",
    );
  } else if (!leaderId) {
    yield error(
      "This member knows no leader, so it cannot write.",
      "An election takes seconds. If this lasts, check the network between the members, and their disks.",
    );
  } else if (running === quorum && running < voters.length) {
    yield warning("One more failure would stop the cluster.", "Restart no other member until all are back.");
  }
  const leader = members.find((member) => member.id === leaderId);
  if (leader?.clusterRole === "FENCED") {
    yield error(
      "This cluster is fenced, so it refuses writes.",
      leader.standbyProblem || "Use the primary. `kelvin standby follow TARGET` makes this cluster its standby.",
    );
  } else if (leader?.clusterRole === "STANDBY") {
    const lagSeconds = leader.standbyLagMillis / 1000;
    const silent = lagSeconds < 0 || lagSeconds > STANDBY_SILENCE_SECONDS;
    yield warning(
      `This cluster is a standby, so it refuses writes. It ${lagSeconds < 0 ? "has no copy yet" : `is ${duration(lagSeconds)} behind`}.`,
      [
        leader.standbyProblem,
        silent &&
          "Nothing arrives. See that `kelvin standby follow TARGET` runs here, and `kelvin backup run TARGET` at the primary.",
      ]
        .filter(Boolean)
        .join(". ") || "Write to the primary. After its demotion, `kelvin standby promote TARGET` opens this cluster.",
    );
  }
  const migration = leader?.migration;
  if (migration === "FOLLOWING") {
    yield warning(
      "This cluster follows an etcd, so it refuses writes.",
      "`kelvin migrate cutover` ends the migration.",
    );
  } else if (migration === "ABANDONED") {
    yield error(
      "The migration into this cluster was abandoned, so it refuses writes.",
      "Go on with etcd, or migrate into a new cluster.",
    );
  }
  if (samples.slice(-60).filter((sample) => (sample.syncP99Millis ?? 0) > SLOW_SYNC_MILLIS).length >= 10) {
    yield warning(
      "Disks often take more than half a second for a write.",
      "Give the members faster volumes, which nothing else uses.",
    );
  }
  if (alarms.includes("NOSPACE")) {
    yield error(
      "The alarm NOSPACE is raised, so puts are refused.",
      `${FREE_SPACE} Or raise the quota. Then run \`etcdctl alarm disarm\`.`,
    );
  }
  if (alarms.includes("CORRUPT")) {
    yield error(
      "The alarm CORRUPT is raised, so writes are refused.",
      "Find out which client raised it, and why. `etcdctl endpoint hashkv --cluster` compares the members, and `etcdctl alarm disarm` ends the alarm.",
    );
  }
}

/** @param {Member} member @param {Overview} overview @param {Sample[]} samples */
function* ofMember(member, overview, samples) {
  const { name, vitals } = member;
  const replace = `The operator does this by itself. By hand, run \`kelvin member remove ${hexId(member.id)}\`, and let a server with an empty disk join.`;
  for (const history of member.otherHistories) {
    yield warning(
      `On ${name}, ${history}.`,
      "Copy what you need, and delete the folder. See “Restored disks” in the manual.",
    );
  }
  if (!member.state) {
    yield warning(`${name} does not answer.`, "Check its process or pod, its log, and the network to its peer port.");
  } else if (member.state === "DAMAGED") {
    yield error(
      `${name} has damaged data. ${member.damage}`,
      overview.leaderId
        ? `Replace it. ${replace}`
        : "There is no leader, so keep all data directories. See “Damage” in the manual.",
    );
  } else if (member.abstention) {
    yield warning(`${name} abstains: ${member.abstention}.`, "See “Restored disks” in the manual.");
  } else if (!member.running) {
    yield warning(`${name} is ${member.state.toLowerCase()}, and serves no clients.`, "If this lasts, read its log.");
  } else if (overview.leaderId && !member.leaderId) {
    yield warning(`${name} hears no leader.`, "Check the network between it and the leader.");
  } else if (member.lag > LAG_ENTRIES) {
    yield warning(
      `${name} is ${number(member.lag)} entries behind.`,
      "It catches up by itself. If the lag grows, check its disk and its CPU limit.",
    );
  }
  const self = overview.members.find(({ id }) => id === overview.memberId);
  const offsetMillis = self?.clocks.find(({ id }) => id === member.id)?.offsetMillis;
  if (self && offsetMillis) {
    yield warning(
      `The clock of ${name} is ${duration(Math.abs(offsetMillis) / 1000)} ${offsetMillis < 0 ? "behind" : "ahead of"} that of ${self.name}.`,
      "Synchronize the clocks of the hosts. History and backups show their times.",
    );
  }
  if (member.holdsSuspended) {
    yield warning(
      `${name} keeps no compacted changes for backups, because it is short of room.`,
      `A backup that lags can get a gap. ${FREE_SPACE} Or enlarge the quota or the volume.`,
    );
  }
  if (vitals?.diskHangs)
    yield error(`The disk of ${name} finishes no write.`, "Check its volume, or move the member to another host.");
  if (member.shortOfSpace) {
    yield error(
      `The disk of ${name} is full${overview.root ? `: ${size(member.freeBytes)} are left` : ", so puts can be refused"}.`,
      overview.root ? `${FREE_SPACE} Or enlarge the volume.` : "Delete keys that you do not need, and tell root.",
    );
  }
  if (!vitals) return;
  if (!member.shortOfSpace && vitals.storeLimitBytes > 0 && member.storeBytes > FULL_SHARE * vitals.storeLimitBytes) {
    yield warning(
      `The store of ${name} takes ${size(member.storeBytes)} of ${size(vitals.storeLimitBytes)}.`,
      `${FREE_SPACE} Or enlarge the quota or the volume.`,
    );
  }
  for (const pool of vitals.pools) {
    if (samples.slice(-60).some((sample) => sample.refusingPools.includes(`${name} ${pool.name}`))) {
      yield warning(
        `${name} has refused requests, because its memory for ${pool.name} was full.`,
        `Give it more memory, or ${pool.remedy}.`,
      );
    } else if (pool.name === "leases" && pool.usedBytes > FULL_SHARE * pool.limitBytes) {
      yield warning(`${name} has memory for few more leases.`, `Give it more memory, or ${pool.remedy}.`);
    }
  }
  for (const { port, endMillis } of vitals.certificates) {
    const seconds = (endMillis - vitals.timeMillis) / 1000;
    const renew = "Renew it. The member reads the new files without a restart.";
    if (seconds <= 0) yield error(`The ${port} certificate of ${name} has expired.`, renew);
    else if (seconds < CERTIFICATE_SECONDS)
      yield warning(`The ${port} certificate of ${name} expires in ${duration(seconds)}.`, renew);
  }
}

/** @param {Backup} backup */
function* ofBackup({ title: name, expired, broken, silent, late, ageSeconds, lagRevisions }) {
  if (expired) {
    yield error(
      `The backup ${name} has stopped. It was last heard of ${duration(ageSeconds)} ago.`,
      "Start its backup agent, `kelvin backup run`, or read its log. If you have given this backup up, dismiss its row below.",
    );
  } else if (broken) {
    yield error(
      `The backup ${name} has a gap, because the cluster has removed changes that it lacks.`,
      "If its backup agent runs, it goes on with a new snapshot. Read the agent's log.",
    );
  } else if (silent) {
    yield warning(
      `The backup ${name} was last heard of ${duration(ageSeconds)} ago.`,
      "Start its backup agent, `kelvin backup run`, or read its log. The cluster keeps the changes for it for an hour.",
    );
  } else if (late) {
    yield warning(
      `The backup ${name} is ${count(lagRevisions, "revision")} and more than ${duration(STALE_SECONDS)} behind.`,
      "Its backup agent runs. Check its log, and whether it can write to the destination.",
    );
  }
}

/** @param {Tenant} tenant */
function* ofTenant(tenant) {
  const { name } = tenant;
  const resources = /** @type {const} */ (["bytes", "keys", "leases", "watches"]);
  const near = resources.filter(
    (each) => tenant[each].limit > 0 && tenant[each].used > FULL_SHARE * tenant[each].limit,
  );
  if (!near.length) return;
  const usage = near.map((each) => {
    const { used, limit } = tenant[each];
    return each === "bytes" ? `${size(used)} of ${size(limit)}` : `${number(used)} of ${number(limit)} ${each}`;
  });
  const remedy = `Free some. Or let root raise the limit, with \`kelvin tenant set ${name}\` or in the KvTenant.`;
  yield near.some((each) => tenant[each].full)
    ? error(`The tenant ${name} is full: it has ${usage.join(" and ")}.`, remedy)
    : warning(`The tenant ${name} is nearly full: it has ${usage.join(" and ")}.`, remedy);
}

/** @param {Tenancy} tenancy @param {Overview} overview */
function* ofTenants({ tenants, keepsAllHistory }, { root }) {
  const found = tenants.flatMap((tenant) => [...ofTenant(tenant)]).sort(errorsFirst);
  yield* found.slice(0, LISTED_TENANTS);
  if (found.length > LISTED_TENANTS)
    yield warning(`In all, ${number(found.length)} tenants are full or nearly full.`, "The view Tenants has them.");
  if (root && tenants.length && keepsAllHistory) {
    yield warning(
      "Nothing compacts this cluster, so the old versions of one tenant can fill the disk of all.",
      "Start the members with `--auto-compaction-mode space`, or set `spec.node.autoCompactionMode: space`.",
    );
  }
}

/** @type {(a: Problem, b: Problem) => number} */
const errorsFirst = (a, b) => a.level.localeCompare(b.level);

/**
 * Errors come first.
 * @param {Overview} overview @param {Sample[]} samples @param {Backup[]} backups @param {Tenancy} [tenancy]
 */
export function problems(overview, samples, backups, tenancy) {
  const found = [
    ...ofCluster(overview, samples),
    ...overview.members.flatMap((member) => [...ofMember(member, overview, samples)]),
    ...backups.flatMap((backup) => [...ofBackup(backup)]),
    ...(tenancy ? ofTenants(tenancy, overview) : []),
  ].sort(errorsFirst);
  // Another error says more, such as the figures of a full tenant.
  return overview.writeRefusal && found[0]?.level !== "error"
    ? [error(`This member refuses your puts: ${overview.writeRefusal}.`, "If this lasts, tell root."), ...found]
    : found;
}
