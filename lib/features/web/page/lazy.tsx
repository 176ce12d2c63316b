/** Loads the code of a screen when it is first shown. */
import { signal } from "@preact/signals";
import type { ComponentChild, ComponentType } from "preact";

/** Returns what shows a screen. Until it is there, the page is empty for a moment. @param load imports the screen's component */
export function lazy(load: () => Promise<ComponentType>): () => ComponentChild {
  const loaded = signal<ComponentType | undefined>(undefined);
  let isLoading = false;
  const begin = () => {
    isLoading = true;
    load()
      .then((component) => {
        loaded.value = component;
      })
      .finally(() => {
        isLoading = false;
      });
  };
  return () => {
    const Component = loaded.value;
    if (Component !== undefined) return <Component />;
    if (!isLoading) begin();
    return null;
  };
}
