/** The parts of an output on which programs rely: members and their types, elements and attributes, metrics and labels. */

import type { JsonSchema } from "@valibot/to-json-schema";
import type { XmlElement } from "../../lib/base/xml/node.ts";
import { parseXml } from "../../lib/base/xml/parse.ts";
import type { Note } from "./facts.ts";

function typeOf(value: unknown): string {
  if (value === null) return "null";
  return Array.isArray(value) ? "array" : typeof value;
}

function noteJson(note: Note, value: unknown, path = ""): void {
  if (Array.isArray(value)) {
    for (const item of value) {
      if (typeOf(item) !== "object") note(`${path}[]`, typeOf(item));
      noteJson(note, item, `${path}[]`);
    }
  } else if (typeOf(value) === "object") {
    for (const [name, member] of Object.entries(value as object)) {
      note(path || ".", `${name}:${typeOf(member)}`);
      noteJson(note, member, `${path}.${name}`);
    }
  }
}

function noteXml(note: Note, element: XmlElement, parent = ""): void {
  const path = `${parent}/${element.name}`;
  note(path, ...element.attrs.keys());
  for (const child of element.children) noteXml(note, child, path);
}

function noteMetrics(note: Note, text: string): void {
  for (const [, name = "", type = ""] of text.matchAll(/^# TYPE (\S+) (\S+)/gm)) {
    note(name, `(${type})`);
  }
  for (const [, name = "", labels = ""] of text.matchAll(/^(\w+)(?:\{(.*)\})? \S+$/gm)) {
    note(name, ...[...labels.matchAll(/(\w+)="(?:[^"\\]|\\.)*"/g)].map(([, label = ""]) => label));
  }
}

/** A schema also has the members that an answer only has now and then. */
function noteSchema(note: Note, schema: JsonSchema | undefined, path: string): void {
  if (schema === undefined) return;
  if (schema.enum !== undefined) note(path, ...schema.enum.map((word) => `"${word}"`));
  for (const [name, member] of Object.entries(schema.properties ?? {})) {
    note(path, `${name}:${member.type}`);
    noteSchema(note, member, `${path}.${name}`);
  }
  noteSchema(note, schema.items, `${path}[]`);
  noteSchema(note, schema.additionalProperties, `${path}.*`);
}

function noteOpenapi(note: Note, { paths }): void {
  const schemaOf = (part) => part?.content["application/json"]?.schema;
  for (const [path, methods] of Object.entries<object>(paths)) {
    for (const [method, { parameters, requestBody, responses }] of Object.entries(methods)) {
      const route = `${method.toUpperCase()} ${path}`;
      note(route, ...parameters.map(({ name }) => name));
      noteSchema(note, schemaOf(requestBody), `${route} request`);
      noteSchema(note, schemaOf(responses["200"]), `${route} answer`);
    }
  }
}

/** Returns whether an output is for programs. */
export const isStructured = (text: string): boolean =>
  /^(\{\s*"|\[\s*[{\]]|<\?xml|<(cib|diff|pacemaker-result|crm_mon)\b|# (HELP|TYPE) )/.test(text);

/** Notes the shape of an output, if it is for programs. @throws if it is not valid */
export function noteOutput(note: Note, text: string): void {
  if (!isStructured(text)) return;
  if (text.startsWith("<")) noteXml(note, parseXml(text));
  else if (text.startsWith("#")) noteMetrics(note, text);
  else {
    const value = JSON.parse(text);
    if (value.openapi === undefined) noteJson(note, value);
    else noteOpenapi(note, value);
  }
}
