// The types that the console's scripts share, and the parts of the libraries that they use.

/** A response of the JSON gateway, or a part of one. */
type Json = any;
/** Whatever Preact can show. */
type Markup = object | string | number | boolean | undefined;
type EventOf<T> = Event & { currentTarget: T };
type Context<T> = { Provider: (props: { value: T }) => Markup };
type DiffPart = { value: string; added?: boolean; removed?: boolean };

declare module "*/htm/standalone.module.js" {
  export function html(parts: TemplateStringsArray, ...values: unknown[]): Markup;
  export function render(markup: Markup, parent: Element | null): void;
  export function createContext<T>(): Context<T>;
  export function useContext<T>(context: Context<T>): T;
  export function useState<T>(first: T | (() => T)): [T, (next: T | ((last: T) => T)) => void];
  export function useRef<T>(first: T): { current: T };
  export function useMemo<T>(compute: () => T, inputs: unknown[]): T;
  export function useEffect(effect: () => void | (() => void), inputs: unknown[]): void;
  export const useLayoutEffect: typeof useEffect;
}

declare module "*/diff/diff/line.js" {
  export function diffLines(before: string, after: string, options: { timeout: number }): DiffPart[] | undefined;
}

declare module "*/js-yaml/js-yaml.mjs" {
  export class Type {
    constructor(tag: string, options: { kind: string; multi: boolean });
  }
  export const DEFAULT_SCHEMA: { extend(types: Type[]): object };
  export function loadAll(text: string, options: { schema: object }): unknown[];
}

declare module "*/uplot/uPlot.esm.js" {
  export default class uPlot {
    constructor(options: object, data: number[][], parent: Element);
    cursor: { idx: number | null };
    setData(data: (number | null)[][]): void;
    setSize(size: { width: number; height: number }): void;
    destroy(): void;
  }
}
