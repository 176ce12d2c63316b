/**
 * Node's modules, loaded when they are used. Loading one takes longer than a small tool runs, so files that every tool
 * imports get them from here instead of importing them.
 */

export const nodeFs = () => process.getBuiltinModule("node:fs");
export const nodeOs = () => process.getBuiltinModule("node:os");
export const nodePath = () => process.getBuiltinModule("node:path");
