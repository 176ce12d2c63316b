/** A primary is still known as one after a reload, even if the plan is aborted before its monitor. */
import { expect, test } from "bun:test";
import { NO_FENCING, takes } from "./holding.ts";
import { Stage } from "./stage.ts";

const db = (fake: string): string =>
  `primitive db ocf:pacemaker:Stateful params fake=${fake} op monitor interval=10s op monitor interval=9s role=Promoted`;

test("a primary that reloads while another node gets the better score is demoted before that one is promoted", () => {
  const stage = Stage.open(NO_FENCING);
  const { agents } = stage.world;
  agents.watch.started = () => {};
  stage.configure(`${db("old")}
clone dbs db meta promotable=true
location lead dbs rule $role=Promoted 100: #uname eq server7`);
  stage.pass(5);
  expect(agents.promotedOn("db")).toEqual([7]);
  const seen: string[] = [];
  agents.watch.acting = (id, _, action) => {
    if (action !== "monitor") seen.push(`${action} ${id}`);
  };
  takes(stage, { "db reload-agent": 5000 });
  stage.configure(db("new"));
  stage.until("all copies reload", () => seen.length === 3);
  stage.attribute("server8", "server8", "master-db", "1000");
  stage.pass(30);
  expect(seen.slice(0, 3).sort()).toEqual(["reload-agent 6", "reload-agent 7", "reload-agent 8"]);
  expect(seen.slice(3)).toEqual(["demote 7", "promote 8"]);
  expect(agents.promotedOn("db")).toEqual([8]);
});

test("after a failed reload, the stop gets the parameters with which the service was started", () => {
  const service = (fake: string) => `primitive web ocf:pacemaker:Dummy params fake=${fake}`;
  const stage = Stage.open(`${NO_FENCING}\n${service("old")}`);
  const seen: string[] = [];
  stage.world.agents.exitOf = ({ action, environment }, usual) => {
    seen.push(`${action} ${environment["OCF_RESKEY_fake"]}`);
    return action === "reload-agent" ? 1 : usual;
  };
  stage.configure(service("new"));
  stage.pass(3);
  expect(seen).toEqual(["reload-agent new", "stop old", "start new"]);
});
