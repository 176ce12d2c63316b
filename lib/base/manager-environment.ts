/** The folder in /run that exists while corosync.service runs. */
export const COROSYNC_RUN_FOLDER = "quorate-corosync";
/** What corosync passes on to pacemaker.service if it starts the manager. */
export const MANAGER_ENVIRONMENT: string = `/run/${COROSYNC_RUN_FOLDER}/pacemaker.env`;
/** This file exists from a manager's first agent until a manager has ended in order (lib/runtime/resources-mark.ts). */
export const RESOURCES_MARK = "/run/pacemakerd.has-resources";
/** This file names the resources that the last manager has failed to stop. */
export const UNSTOPPED_NOTE = "/run/pacemakerd.unstopped";
/** A shell condition: the last manager has ended in order, but has failed to stop a resource. A restart goes on then. */
export const ENDED_UNSTOPPED: string = `{ [ -e ${UNSTOPPED_NOTE} ] && [ ! -e ${RESOURCES_MARK} ]; }`;
/** Why a stop waits although no manager runs, and the way out. */
export const AWAITING_STOPS: string = `Resources may still be running, and the stop waits for a manager to stop them. If none can start, stop them by hand and remove ${RESOURCES_MARK}`;
