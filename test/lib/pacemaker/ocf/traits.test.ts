/** How agents of both API versions describe reloads, restarts and secrets. */
import { expect, test } from "bun:test";
import { readTraits } from "../../../../lib/pacemaker/ocf/traits.ts";

function agent(version: string, parameters: string, actions: readonly string[]): string {
  const elements = actions.map((name) => `<action name="${name}"/>`).join("");
  return `<resource-agent name="x">${version}<parameters>${parameters}</parameters><actions>${elements}</actions></resource-agent>`;
}

const PARAMETERS =
  '<parameter name="state" unique="1"/><parameter name="passwd"/><parameter name="fake" reloadable="1"/>';

test("OCF 1.1: parameters that are not reloadable need a restart, and are listed in reverse order", () => {
  const text = agent("<version>1.1</version>", PARAMETERS, ["start", "reload-agent", "reload"]);
  expect(readTraits(text, "x")).toEqual({
    reload: "reload-agent",
    restart: ["passwd", "state"],
    secret: ["passwd"],
    unique: ["state"],
    paths: new Map(),
  });
});

test("before OCF 1.1: unique parameters need a restart, and the action is called reload", () => {
  const text = agent("", PARAMETERS, ["start", "reload"]);
  expect(readTraits(text, "x")).toMatchObject({ reload: "reload", restart: ["state"] });
  expect(readTraits(agent("", PARAMETERS, ["start", "reload-agent"]), "x").reload).toBeUndefined();
});

test("if an agent marks parameters as private, only those are secret", () => {
  const text = agent(
    "<version>1.1</version>",
    '<parameter name="key" private="1"/><parameter name="user"/>',
    [],
  );
  expect(readTraits(text, "x")).toEqual({
    reload: undefined,
    restart: ["user", "key"],
    secret: ["key"],
    unique: [],
    paths: new Map(),
  });
});

test("parameters that name a pid file or a folder are listed with their defaults", () => {
  const parameters =
    '<parameter name="pidfile"><content type="string" default="/run/x.pid"/></parameter><parameter name="rundir"/>';
  expect([...readTraits(agent("", parameters, []), "x").paths]).toEqual([
    ["rundir", ""],
    ["pidfile", "/run/x.pid"],
  ]);
});

test("input that is not XML is refused", () => {
  expect(() => readTraits("usage: x", "x")).toThrow("meta-data of x");
});
