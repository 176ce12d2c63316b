/** The script inside the report, which replays a trial in the elements that ../page.ts has made. */
import { durationText } from "../../../../base/duration-text.ts";
import type { ReplayData, ShownFrame, ShownState } from "../replay-data.ts";

const TICK_MS = 50;
/** Longer trials are played faster. */
const MOST_TICKS = 300;

const NODE_WORDS = { member: "online", starting: "starting", off: "off", unreachable: "cut off" };
const MARKS = {
  started: { shape: "started", label: "started" },
  promoted: { shape: "promoted", label: "promoted" },
  replica: { shape: "replica", label: "replica" },
  hanging: { shape: "moving", label: "hanging" },
  starting: { shape: "moving", label: "starting" },
  stopping: { shape: "moving", label: "stopping" },
  leaving: { shape: "moving", label: "moving away" },
  "": { shape: "dot", label: "not here" },
};

const byId = (id: string): HTMLElement => document.getElementById(id)!;

const { services, stories }: ReplayData = JSON.parse(byId("stories").textContent);
const slider = byId("time") as HTMLInputElement;
const eventList = byId("told");
let story = stories[0]!;
let shownMs = 0;
let timer: number | undefined;

function markHtml(state: ShownState, isPromotable: boolean): string {
  const { shape, label } = MARKS[isPromotable && state === "started" ? "replica" : state];
  const tone = state === "" ? "idle" : "run";
  return `<svg class="m is-${tone}" role="img" aria-label="${label}"><use href="#${shape}"></use></svg>`;
}

function showFrame(frame: ShownFrame): void {
  frame.nodes.forEach((state, column) => {
    byId(`node${column}`).classList.toggle("is-bad", state !== "member");
    byId(`state${column}`).textContent = NODE_WORDS[state];
  });
  services.forEach(({ isPromotable }, row) => {
    byId(`row${row}`).classList.toggle("down", frame.down.includes(row));
    frame.services[row]?.forEach((state, column) => {
      const cell = byId(`cell${row}-${column}`);
      const isOff = frame.nodes[column] === "off";
      const html = isOff ? "" : markHtml(state, isPromotable);
      cell.classList.toggle("closed", isOff);
      if (cell.innerHTML !== html) cell.innerHTML = html;
    });
  });
}

/** Marks the events up to this moment, and scrolls the latest one to the middle. */
function showEvents(ms: number): void {
  const latest = story.events.findLastIndex(({ at }) => at <= ms);
  eventList.querySelectorAll("li").forEach((item, number) => {
    item.classList.toggle("past", number <= latest);
    item.classList.toggle("now", number === latest);
    if (number !== latest) return;
    eventList.scrollTop = item.offsetTop - eventList.offsetTop - eventList.clientHeight / 2;
  });
}

function show(ms: number): void {
  shownMs = Math.min(ms, story.lengthMs);
  slider.valueAsNumber = shownMs;
  byId("clock").textContent = durationText(shownMs, "tenths");
  showFrame(story.frames.findLast(({ at }) => at <= shownMs) ?? story.frames[0]!);
  showEvents(shownMs);
}

function pause(): void {
  clearInterval(timer);
  timer = undefined;
  byId("play").textContent = "Play";
}

function play(): void {
  if (shownMs >= story.lengthMs) shownMs = 0;
  byId("play").textContent = "Pause";
  timer = setInterval(() => {
    show(shownMs + Math.max(TICK_MS, story.lengthMs / MOST_TICKS));
    if (shownMs >= story.lengthMs) pause();
  }, TICK_MS);
}

function choose(number: number): void {
  pause();
  story = stories[number]!;
  document.querySelectorAll(".cases button").forEach((button, at) => {
    button.setAttribute("aria-pressed", String(at === number));
  });
  byId("title").textContent = story.title;
  slider.max = String(story.lengthMs);
  const items = story.events.map(({ at, tone, text }) => {
    const item = Object.assign(document.createElement("li"), { className: tone });
    item.append(
      Object.assign(document.createElement("time"), { textContent: durationText(at, "tenths") }),
      text,
    );
    return item;
  });
  eventList.replaceChildren(...items);
  show(story.interestingMs);
}

byId("play").onclick = () => (timer === undefined ? play() : pause());
slider.oninput = () => {
  pause();
  show(slider.valueAsNumber);
};
for (const button of document.querySelectorAll<HTMLElement>("[data-story]")) {
  button.onclick = () => {
    choose(Number(button.dataset["story"]));
    byId("replay").scrollIntoView({ block: "nearest", behavior: "smooth" });
  };
}
choose(0);
