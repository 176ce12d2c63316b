/** The classes of agents. */

const SUPPORTED: ReadonlySet<string> = new Set(["ocf", "lsb", "service", "systemd", "stonith"]);
const OBSOLETE: ReadonlySet<string> = new Set(["heartbeat", "upstart", "nagios"]);

/** The classes that some schema allows. */
export const agentClasses: ReadonlySet<string> = new Set([...SUPPORTED, ...OBSOLETE]);

export const isSupportedClass = (name: string): boolean => SUPPORTED.has(name);

/** Older schemas allow these classes, but Quorate does not run them. */
export const isObsoleteClass = (name: string): boolean => OBSOLETE.has(name);

/** The schema 4.0 has dropped these classes. */
export const isDroppedClass = (name: string): boolean => name === "nagios" || name === "upstart";

export const OTHER_CLASS_ADVICE = "give it an agent of the class ocf, systemd or lsb";
