/** The judges of the search. */

import type { Setup } from "../trial.ts";
import { Foresight } from "./foresight.ts";
import { Needless } from "./needless.ts";
import { OneCopy } from "./one-copy.ts";
import { Orders } from "./orders.ts";
import { Recovery } from "./recovery.ts";
import { Route } from "./route.ts";
import { Starts } from "./starts.ts";
import { TrueStatus } from "./status.ts";

export const JUDGES: Setup["judges"] = [
  OneCopy,
  Orders,
  Starts,
  Needless,
  Recovery,
  Route,
  TrueStatus,
  Foresight,
].map((Kind) => (trial) => new Kind(trial));
