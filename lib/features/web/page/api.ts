/** Asks the server (lib/features/web/routes.ts). */

/** Why the server refused a request, in its own words. */
export class Refusal extends Error {
  readonly status: number;

  constructor(status: number, text: string) {
    super(text);
    this.status = status;
  }
}

/** Returns a response that is no refusal. @throws Refusal */
async function accepted(response: Response): Promise<Response> {
  if (response.ok) return response;
  const body: unknown = await response.json().catch(() => undefined);
  const error: unknown =
    typeof body === "object" && body !== null ? Reflect.get(body, "error") : undefined;
  const text = typeof error === "string" ? error : `the server answered ${response.status}`;
  throw new Refusal(response.status, text);
}

/** Reads something. @throws Refusal */
export async function read<Answer>(path: string): Promise<Answer> {
  return (await (await accepted(await fetch(path))).json()) as Answer;
}

async function post(path: string, body: unknown): Promise<Response> {
  const headers = { "content-type": "application/json" };
  return await accepted(await fetch(path, { method: "POST", headers, body: JSON.stringify(body) }));
}

/** Sends a request with a body. @throws Refusal */
export async function send<Answer>(path: string, body: unknown): Promise<Answer> {
  return (await (await post(path, body)).json()) as Answer;
}

/** Lets the browser save a file. */
export function save(name: string, content: Blob): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(content);
  link.download = name;
  link.click();
  URL.revokeObjectURL(link.href);
}

/** Sends a request, and saves the file that is its answer. @throws Refusal */
export async function download(path: string, body: unknown): Promise<void> {
  const response = await post(path, body);
  const [, name = ""] = /"(.*)"/.exec(response.headers.get("content-disposition") ?? "") ?? [];
  save(name, await response.blob());
}

/** Returns what to show of an error: the server's reason, or that it cannot be reached. */
export function reasonOf(error: unknown): string {
  if (error instanceof Refusal) return error.message;
  return "The server cannot be reached. Nothing is known about whether this was done.";
}
