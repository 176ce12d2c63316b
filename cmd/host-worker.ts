/** The worker that reads and changes files for administrators on other hosts. build.ts compiles it in. */

import { useFiles } from "../lib/daemon/pacemakerd/host-files.ts";
import { serveTasks } from "../lib/runtime/worker.ts";

serveTasks(useFiles);
