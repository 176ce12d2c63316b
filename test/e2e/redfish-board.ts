/**
 * A Redfish board for a host of a lab, with a self-signed certificate. It has what fence_redfish asks for, and the lab's power switch does
 * what the board is told. When run as a program, this file is the board.
 */
import { shellQuote } from "../../lib/base/shell-quote.ts";
import { switchFolder } from "../../lib/features/lab/switch.ts";
import { askSwitch } from "../../lib/features/lab/system/fence-lab.ts";
import { type Lab, OUTSIDE, ROOT } from "./hosts.ts";

const SYSTEMS = "/redfish/v1/Systems";
const SYSTEM = `${SYSTEMS}/1`;
const RESET = `${SYSTEM}/Actions/ComputerSystem.Reset`;
/** The user admin may switch the host, and the user viewer may only look. */
const loginOf = (user: string): string => `Basic ${btoa(`${user}:secret`)}`;

/** Starts the board of a host at this address. It ends with the lab. */
export async function startRedfishBoard(lab: Lab, host: string, address: string): Promise<void> {
  const folder = switchFolder(lab.spec);
  const pem = `${folder}/redfish-${host}.pem`;
  const words = [
    `${ROOT}/node_modules/.bin/bun`,
    import.meta.path,
    `${folder}/socket`,
    host,
    address,
    pem,
  ];
  const key = "-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes";
  await lab.must(OUTSIDE, `openssl req -x509 ${key} -subj /CN=board -keyout ${pem} -out ${pem}`);
  await lab.must(OUTSIDE, `ip addr replace ${address}/24 dev lab0`);
  const program = words.map(shellQuote).join(" ");
  await lab.must(OUTSIDE, `setsid ${program} < /dev/null > ${pem}.log 2>&1 &`);
  await lab.until(OUTSIDE, `: < /dev/tcp/${address}/443`);
}

function serve(socket: string, plug: string, hostname: string, pem: string): void {
  const power = async (action: "status" | "on" | "off"): Promise<number> => {
    const request = { action, plug, mode: "power", seconds: 0, delay: 0, from: "bmc" } as const;
    return (await askSwitch(request, socket)).exit;
  };
  const refusal = (status: number, message: string): Response =>
    Response.json({ error: { message } }, { status });
  const answer = async (request: Request): Promise<Response> => {
    const login = request.headers.get("authorization");
    const { pathname } = new URL(request.url);
    if (login !== loginOf("admin") && login !== loginOf("viewer")) return refusal(401, "No login");
    if (pathname === RESET) {
      if (login !== loginOf("admin")) return refusal(403, "Insufficient privilege");
      const { ResetType } = (await request.json()) as { readonly ResetType: string };
      const exit = await power(ResetType === "On" ? "on" : "off");
      return exit === 0 ? new Response(null, { status: 204 }) : refusal(500, "The switch failed");
    }
    if (pathname === SYSTEMS) return Response.json({ Members: [{ "@odata.id": SYSTEM }] });
    if (pathname !== SYSTEM) return Response.json({ Systems: { "@odata.id": SYSTEMS } });
    const PowerState = (await power("status")) === 0 ? "On" : "Off";
    return Response.json({ PowerState, Actions: { "#ComputerSystem.Reset": { target: RESET } } });
  };
  Bun.serve({
    hostname,
    port: 443,
    tls: { key: Bun.file(pem), cert: Bun.file(pem) },
    fetch: answer,
  });
}

if (import.meta.main) {
  const [socket = "", plug = "", address = "", pem = ""] = process.argv.slice(2);
  serve(socket, plug, address, pem);
}
