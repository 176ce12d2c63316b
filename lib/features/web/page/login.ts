/** Who uses the page: asks the server, logs in and out, and keeps the login alive while a person is there. */

import { signal } from "@preact/signals";
import type { LoginRequest, WebSession } from "../access/session.ts";

/** Undefined until the server has answered. */
export const session = signal<WebSession | undefined>(undefined);

export const needsLogin = () =>
  session.value?.hasLogin === true && session.value.user === undefined;

/** False if the server would refuse every change by this user. */
export const canChange = (): boolean => session.value?.canChange !== false;

/** A login ends after an hour without use. Looking at the page is no request, so it has to be told. */
const SIGN_OF_USE_MS = 5 * 60_000;

/** Asks who is logged in. */
export async function refreshSession(): Promise<void> {
  const answer = await fetch("/api/session").catch(() => undefined);
  if (answer?.ok === true) session.value = (await answer.json()) as WebSession;
}

async function post(path: string, body: LoginRequest | undefined): Promise<string | undefined> {
  const answer = await fetch(path, {
    method: "POST",
    headers: { "content-type": "application/json" },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  }).catch(() => undefined);
  if (answer === undefined) return "The server does not answer";
  const result = (await answer.json()) as WebSession | { readonly error: string };
  if ("error" in result) return result.error;
  session.value = result;
  return undefined;
}

/** Returns why it failed; undefined after a login. */
export const logIn = (login: LoginRequest) => post("/api/login", login);

/** Loads the page again, so that nothing of what the user saw remains. */
export async function logOut(): Promise<void> {
  await post("/api/logout", undefined);
  location.assign("/");
}

/** Tells the server now and then that somebody uses the page. */
export function followUse(): void {
  let last = Date.now();
  const onUse = () => {
    if (Date.now() - last < SIGN_OF_USE_MS) return;
    last = Date.now();
    void refreshSession();
  };
  for (const event of ["pointerdown", "keydown"]) addEventListener(event, onUse, { passive: true });
}
