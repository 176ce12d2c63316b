/** The name under which one of Quorate's own commands changes the CIB. Scripts split the status's line `Last change`, so it is one word. */

export const clientOfCommand = (command: string): string => `quorate-${command}`;

/** Returns a stored name as one word. 0.6.0 has written "quorate apply", and "pid 7" for a client without a name. */
export const clientWord = (client: string): string => client.replace(/^(quorate|pid) /, "$1-");

/** Returns a stored name as people type it, and as the history shows it. */
export const typedClient = (client: string): string => client.replace(/^(quorate|pid)-/, "$1 ");
