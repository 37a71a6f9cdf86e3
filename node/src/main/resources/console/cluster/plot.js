import uPlot from "../lib/uplot/uPlot.esm.js";
import { html, useLayoutEffect, useRef, useState } from "../shared/preact.js";

const HEIGHT = 150;

/** These suit both themes. */
const COLORS = ["#3b8bf6", "#e8890c"];
const AXIS = {
  stroke: "#7f8b9c",
  font: "11px Inter, system-ui",
  ticks: { show: false },
  grid: { stroke: "#7f8b9c26", width: 1 },
};

const { format } = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });

/** @param {number} seconds */
const clock = (seconds) => new Date(1000 * seconds).toLocaleTimeString("sv");

/** @typedef {(plot: unknown, low: number, high: number) => number[]} Range */
/** @type {Range} */
const timeRange = (_, low, high) => [Math.min(low, high - 60), high];
/** @type {Range} */
const valueRange = (_, __, high) => [0, 1.15 * high || 1];
/** @type {(label: (tick: number) => string) => (plot: unknown, ticks: number[]) => string[]} */
const labels = (label) => (_, ticks) => ticks.map(label);

/**
 * The legend has the values under the pointer, or else the last ones.
 * @param {{title: string, unit: string, times: number[], lines: Record<string, (number | null)[]>}} props
 */
export function Plot({ title, unit, times, lines }) {
  const frame = useRef(document.body);
  const plot = useRef(/** @type {uPlot | null} */ (null));
  const [pointed, setPointed] = useState(/** @type {number | null} */ (null));
  useLayoutEffect(() => {
    const element = frame.current;
    const drawn = new uPlot(
      {
        width: element.clientWidth,
        height: HEIGHT,
        padding: [12, 8, 0, 0],
        legend: { show: false },
        cursor: { y: false, drag: { x: false } },
        hooks: { setCursor: [(/** @type {uPlot} */ self) => setPointed(self.cursor.idx)] },
        scales: { x: { range: timeRange }, y: { range: valueRange } },
        axes: [
          { ...AXIS, size: 24, space: 70, grid: { show: false }, values: labels(clock) },
          { ...AXIS, size: 38, values: labels(format) },
        ],
        series: [
          {},
          ...COLORS.map((stroke) => ({ stroke, fill: `${stroke}14`, width: 1.5, points: { show: true, size: 2 } })),
        ],
      },
      [[], [], []],
      element,
    );
    const observer = new ResizeObserver(() => drawn.setSize({ width: element.clientWidth, height: HEIGHT }));
    observer.observe(element);
    plot.current = drawn;
    return () => {
      observer.disconnect();
      drawn.destroy();
    };
  }, []);
  useLayoutEffect(() => plot.current?.setData([times, ...Object.values(lines)]), [times]);
  return html`<section class="card plot">
    <h2>${title}</h2>
    <div class="row muted">
      ${Object.entries(lines).map(([name, values], i) => {
        const value = values.at(pointed ?? -1) ?? null;
        return html`<span><i style=${{ background: COLORS[i] }} />${name} <b>${value === null ? "–" : format(value) + unit}</b></span>`;
      })}
    </div>
    <div ref=${frame} />
  </section>`;
}
