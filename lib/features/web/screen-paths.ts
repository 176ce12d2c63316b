/** Where the page has its screens. Some take a name after their path. */
export const SCREEN_PATHS = [
  "/",
  "/why",
  "/change",
  "/history",
  "/what-if",
  "/nodes",
  "/cluster",
  "/log",
  "/key",
] as const;

/** Returns the path of the screen that an address would belong to. */
export const screenPathOf = (path: string): string => `/${path.split("/")[1] ?? ""}`;
