import { createContext, useContext, useEffect, useRef, useState } from "./preact.js";
import { changes } from "./session.js";

/** @type {Context<{overview: import("./api.js").Overview, open: (dialog?: Markup) => void, notify: (message?: Markup) => void}>} */
export const AppContext = createContext();

/** open shows a dialog, and notify a message. Without an argument, they take it away. */
export const useApp = () => useContext(AppContext);

/** A view waits this many times as long as its data took, so that it cannot keep a node busy. */
const REST_FACTOR = 3;
const MAX_REST_MILLIS = 5000;

/**
 * Loads data, and again when the inputs change. The last data stay until new ones have arrived.
 * @template T
 * @param {(progress: (partial: T) => void) => Promise<T>} load progress throws if nobody waits any more
 * @param {unknown[]} inputs
 * @param {number} intervalMillis unless 0, it also loads this often while the page is visible, and after each write
 */
export function useLoad(load, inputs, intervalMillis = 0) {
  const [state, setState] = useState(/** @type {{data?: T, error?: Error}} */ ({}));
  const [attempt, setAttempt] = useState(0);
  const reload = () => setAttempt((last) => last + 1);
  useEffect(() => {
    const ended = new AbortController();
    const { signal } = ended;
    let timer = 0;
    let busy = false;
    let outdated = false;
    /** @param {T} data */
    function show(data) {
      signal.throwIfAborted();
      setState({ data });
    }
    async function run() {
      clearTimeout(timer);
      outdated = busy;
      if (busy || signal.aborted || (intervalMillis && document.hidden)) return;
      busy = true;
      const began = performance.now();
      await load(show)
        .then(show)
        .catch((error) => signal.aborted || setState((last) => ({ ...last, error })));
      const restMillis = Math.min(MAX_REST_MILLIS, REST_FACTOR * (performance.now() - began));
      busy = false;
      if (intervalMillis) timer = setTimeout(run, outdated ? 0 : Math.max(intervalMillis, restMillis));
    }
    if (intervalMillis) {
      changes.addEventListener("change", run, { signal });
      document.addEventListener("visibilitychange", run, { signal });
    }
    setState(({ data }) => ({ data }));
    run();
    return () => ended.abort();
  }, [...inputs, attempt]);
  return { ...state, reload };
}

/**
 * Runs the action of a form, one at a time.
 * @param {(fields: Record<string, string>) => unknown} action
 */
export function useSubmit(action) {
  const [state, setState] = useState(/** @type {{busy?: boolean, error?: unknown}} */ ({}));
  const running = useRef(false);
  /** @param {EventOf<HTMLFormElement>} event */
  async function submit(event) {
    event.preventDefault();
    if (running.current) return;
    running.current = true;
    setState({ busy: true });
    try {
      await action(
        Object.fromEntries([...new FormData(event.currentTarget)].map(([name, value]) => [name, String(value)])),
      );
      setState({});
    } catch (error) {
      setState({ error });
    } finally {
      running.current = false;
    }
  }
  return { ...state, submit };
}
