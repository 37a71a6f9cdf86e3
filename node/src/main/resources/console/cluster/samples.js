// Turns the counters of the members into rates. Only the browser keeps them.
import { useMemo, useRef } from "../shared/preact.js";

/** @import {Overview, Vitals} from "../shared/api.js" */
/** @typedef {ReturnType<typeof sample>} Sample */
/** @typedef {{name: string, before: Vitals, after: Vitals}} Step */

const KEPT_SECONDS = 300;

/** @param {number[]} values */
export const sum = (values) => values.reduce((a, b) => a + b, 0);

/**
 * Estimates as Prometheus does. Returns null if nothing was measured.
 * @param {Step[]} steps @param {"calls" | "syncs"} kind @param {number} share
 */
function quantileMillis(steps, kind, share) {
  const bounds = steps[0].after[kind].map((bucket) => bucket.boundMillis);
  const alike = steps.filter(
    ({ before, after }) => before[kind].length === bounds.length && after[kind].length === bounds.length,
  );
  const counts = bounds.map((_, i) =>
    sum(alike.map(({ before, after }) => Math.max(0, after[kind][i].count - before[kind][i].count))),
  );
  const rank = share * counts[counts.length - 1];
  if (!rank) return null;
  const i = counts.findIndex((count) => count >= rank);
  const [low, below] = [bounds[i - 1] ?? 0, counts[i - 1] ?? 0];
  return bounds[i] ? low + ((bounds[i] - low) * (rank - below)) / (counts[i] - below) : low;
}

/** @param {Step[]} steps */
function sample(steps) {
  /** @param {"reads" | "writes"} kind */
  const rates = (kind) =>
    steps.map(
      ({ before, after }) => (1000 * Math.max(0, after[kind] - before[kind])) / (after.timeMillis - before.timeMillis),
    );
  return {
    timeSeconds: Date.now() / 1000,
    reads: sum(rates("reads")),
    // Each member applies all writes. The median ignores one that is stuck, or catches up.
    writes: rates("writes").sort((a, b) => a - b)[steps.length >> 1],
    callMedianMillis: quantileMillis(steps, "calls", 0.5),
    callP99Millis: quantileMillis(steps, "calls", 0.99),
    syncMedianMillis: quantileMillis(steps, "syncs", 0.5),
    syncP99Millis: quantileMillis(steps, "syncs", 0.99),
    refusingPools: steps.flatMap(({ name, before, after }) =>
      after.pools.filter((pool, i) => pool.refusals > before.pools[i]?.refusals).map((pool) => `${name} ${pool.name}`),
    ),
  };
}

/** @param {Overview} [overview] */
export function useSamples(overview) {
  const last = useRef({ overview, samples: /** @type {Sample[]} */ ([]) });
  return useMemo(() => {
    const steps = (overview?.members ?? []).flatMap(({ id, name, vitals: after }) => {
      const before = last.current.overview?.members.find((member) => member.id === id)?.vitals;
      return before && after && after.timeMillis > before.timeMillis ? [{ name, before, after }] : [];
    });
    const samples = last.current.samples.filter((each) => each.timeSeconds > Date.now() / 1000 - KEPT_SECONDS);
    if (steps.length) samples.push(sample(steps));
    last.current = { overview, samples };
    return samples;
  }, [overview]);
}
