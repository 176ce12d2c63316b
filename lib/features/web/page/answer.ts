/** Keeps an answer of the server up to date while a part of the page shows it. */
import { computed } from "@preact/signals";
import { useEffect, useRef, useState } from "preact/hooks";
import { read, reasonOf } from "./api.ts";
import { snapshot } from "./live.ts";

/** Tickets and attributes of nodes change without any news. */
const REFRESH_MS = 5000;
/** Changes come in bursts; the answer to the last one counts. */
const PAUSE_MS = 300;

const resources = computed(() => snapshot.value?.resources);
const nodes = computed(() => snapshot.value?.nodes);
const version = computed(() => snapshot.value?.cluster.version);

export interface Known<Answer> {
  /** Undefined until there is one, and while the server refuses. */
  readonly answer?: Answer;
  readonly problem?: string;
}

/** Returns the answer for a path, and a function that asks again at once. */
export function useAnswer<Answer>(path: string): readonly [Known<Answer>, () => void] {
  const [known, setKnown] = useState<Known<Answer> & { readonly path?: string }>({});
  const [round, setRound] = useState(0);
  const shown = useRef(path);
  shown.current = path;
  useEffect(() => {
    // The first state would make the page ask again.
    if (version.value === undefined) return;
    let isWanted = true;
    let timer: number | undefined;
    const ask = async (isFirst = false) => {
      if (isFirst || document.visibilityState === "visible") {
        const found = await read<Answer>(path).then(
          (answer) => ({ answer }),
          (error: unknown) => ({ problem: reasonOf(error) }),
        );
        // Also if the cluster has changed meanwhile: a busy one always has.
        if (shown.current === path) setKnown({ ...found, path });
      }
      if (isWanted) timer = setTimeout(ask, REFRESH_MS);
    };
    timer = setTimeout(() => ask(true), known.path === path ? PAUSE_MS : 0);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [path, round, resources.value, nodes.value, version.value]);
  return [known.path === path ? known : {}, () => setRound((before) => before + 1)];
}
