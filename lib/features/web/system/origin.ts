/**
 * Refuses requests that another site makes through a person's browser. Browsers add the headers that say where a request comes from;
 * programs such as curl do not, and nobody can misuse them in this way.
 */

interface HeaderReader {
  get(name: string): string | null;
}

const LOOPBACK_NAME = /^(localhost|127(\.\d{1,3}){3}|\[::1\])(:\d{1,5})?$/i;
const HOST = /^([\w.-]{1,253}|\[[\da-f:.]{2,45}\])(:\d{1,5})?$/i;

/**
 * Returns why a request to the API is refused; undefined if it is not.
 * @param isForLocalOnly whether everyone on this machine has rights without a login. Then another site must not reach us by giving its own
 * name our address (DNS rebinding). With a login, a browser would not send the cookie to such a name.
 */
export function originProblem(
  method: string,
  headers: HeaderReader,
  isForLocalOnly: boolean,
): string | undefined {
  const host = headers.get("host") ?? "";
  if (!HOST.test(host)) return "The request does not say which host it is for";
  if (isForLocalOnly && !LOOPBACK_NAME.test(host)) {
    return `This web UI is only for people on this machine, under the name localhost, not ${host}`;
  }
  // Browsers compute this one, so it is right behind a proxy too. They only send it over TLS and on localhost.
  const site = headers.get("sec-fetch-site");
  const origin = headers.get("origin");
  const isOwnName = origin?.replace(/^https?:\/\//i, "").toLowerCase() === host.toLowerCase();
  const isOwn =
    site === null ? origin === null || isOwnName : site === "same-origin" || site === "none";
  const isLink = method === "GET" && headers.get("sec-fetch-mode") === "navigate";
  return isOwn || isLink ? undefined : "Another site made this request, so it was refused";
}
