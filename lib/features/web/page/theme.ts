/** Light or dark: as the system has it, until the reader decides. */
const KEY = "theme";
const root = document.documentElement;

/** Applies what the reader has chosen earlier. */
export function applyTheme(): void {
  root.dataset["theme"] = localStorage.getItem(KEY) ?? "";
}

/** Changes from light to dark or back, and remembers it. */
export function switchTheme(): void {
  const chosen = root.dataset["theme"];
  const isDark =
    chosen === "" ? matchMedia("(prefers-color-scheme: dark)").matches : chosen === "dark";
  const next = isDark ? "light" : "dark";
  root.dataset["theme"] = next;
  localStorage.setItem(KEY, next);
}
