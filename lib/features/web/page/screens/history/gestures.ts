/** Moves and zooms the line of time: with a mouse, with fingers, and with the keyboard. */
import { isLatest, type KnownTime, latest, moved, zoomed } from "../../../history/zoom.ts";
import { now } from "../../live.ts";
import { period, timeline } from "./data.ts";

const KEY_STEP = 0.15;
const ZOOM_STEP = 1.6;
/** A hand that holds a button is never quite still. */
const STILL_PX = 4;

const known = (): KnownTime => ({ begin: timeline.peek()?.begin ?? 0, now: now.peek() });

export const zoomBy = (factor: number, at = 0.5): void => {
  // At the end of the time, the present stays where it is.
  const isEnd = at === 0.5 && isLatest(period.peek(), now.peek());
  period.value = zoomed(period.peek(), factor, isEnd ? 0.95 : at, known());
};
export const moveBy = (share: number): void => {
  period.value = moved(period.peek(), share, known());
};
export const showLatest = (length: number): void => {
  period.value = latest(length, now.peek());
};

const keys = new Map<string, () => void>(
  Object.entries({
    ArrowLeft: () => moveBy(-KEY_STEP),
    ArrowRight: () => moveBy(KEY_STEP),
    PageUp: () => moveBy(-1),
    PageDown: () => moveBy(1),
    "+": () => zoomBy(1 / ZOOM_STEP),
    "=": () => zoomBy(1 / ZOOM_STEP),
    "-": () => zoomBy(ZOOM_STEP),
    End: () => showLatest(period.peek().to - period.peek().from),
  }),
);

export function onKey(event: KeyboardEvent): void {
  const act = keys.get(event.key);
  if (act === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
  event.preventDefault();
  act();
}

/** Returns where a pointer is on the lines, as a part of their width. */
function shareAt(lines: HTMLElement, x: number): number {
  const { left, width } = lines.getBoundingClientRect();
  return Math.min(1, Math.max(0, (x - left) / width));
}

/** Lets pointers and wheels act on an element. Returns what ends that. @param lines has the width of the period */
export function followPointers(area: HTMLElement, lines: HTMLElement): () => void {
  const pointers = new Map<number, number>();
  let way = 0;
  const spread = () => {
    const [a = 0, b = 0] = [...pointers.values()];
    return Math.max(20, Math.abs(a - b));
  };
  const down = (event: PointerEvent) => {
    if (
      event.button !== 0 ||
      (event.target instanceof Element && event.target.closest("a, button"))
    ) {
      return;
    }
    way = 0;
    pointers.set(event.pointerId, event.clientX);
  };
  const move = (event: PointerEvent) => {
    const before = pointers.get(event.pointerId);
    if (before === undefined) return;
    const wide = spread();
    pointers.set(event.pointerId, event.clientX);
    if (pointers.size === 2) {
      const [a = 0, b = 0] = [...pointers.values()];
      zoomBy(wide / spread(), shareAt(lines, (a + b) / 2));
      return;
    }
    way += Math.abs(event.clientX - before);
    if (way < STILL_PX) return;
    area.setPointerCapture(event.pointerId);
    moveBy((before - event.clientX) / lines.clientWidth);
  };
  const up = (event: PointerEvent) => pointers.delete(event.pointerId);
  const wheel = (event: WheelEvent) => {
    // Without a key, a wheel turns the page; a touch pad sends Ctrl when two fingers spread.
    const isZoom = event.ctrlKey || event.metaKey;
    const across = event.shiftKey ? event.deltaY || event.deltaX : event.deltaX;
    if (!isZoom && Math.abs(across) <= Math.abs(event.shiftKey ? 0 : event.deltaY)) return;
    event.preventDefault();
    if (isZoom) zoomBy(Math.exp(event.deltaY * 0.004), shareAt(lines, event.clientX));
    else moveBy(across / lines.clientWidth);
  };
  const double = (event: MouseEvent) => {
    if (event.target instanceof Element && event.target.closest("a, button")) return;
    zoomBy(1 / (2 * ZOOM_STEP), shareAt(lines, event.clientX));
  };
  const stop = new AbortController();
  const { signal } = stop;
  area.addEventListener("pointerdown", down, { signal });
  area.addEventListener("pointermove", move, { signal });
  area.addEventListener("pointerup", up, { signal });
  area.addEventListener("pointercancel", up, { signal });
  area.addEventListener("wheel", wheel, { signal, passive: false });
  area.addEventListener("dblclick", double, { signal });
  return () => stop.abort();
}
