/** The folder in /run that exists while corosync.service runs. */
export const COROSYNC_RUN_FOLDER = "quorate-corosync";
/** What corosync passes on to pacemaker.service if it starts the manager. */
export const MANAGER_ENVIRONMENT: string = `/run/${COROSYNC_RUN_FOLDER}/pacemaker.env`;
/** This file exists from a manager's first agent until a manager has ended in order (lib/runtime/resources-mark.ts). */
export const RESOURCES_MARK = "/run/pacemakerd.has-resources";
/** This file names the resources that the last manager has failed to stop. */
export const UNSTOPPED_NOTE = "/run/pacemakerd.unstopped";
