/**
 * An installation as data: an ordered list of steps. `quorate install` carries them out, `quorate uninstall` carries out their
 * inverse, and lib/features/lab runs the same steps on lab hosts as a shell script.
 */

export interface DirectoryStep {
  readonly kind: "directory";
  readonly path: string;
  readonly mode: number;
  /** The group that owns it, if that group exists. */
  readonly group?: string;
  /** "empty": removed if empty; "data": also removed with its contents if --purge is given; "never": belongs to the system. */
  readonly removal: "empty" | "data" | "never";
}

export interface FileStep {
  readonly kind: "file";
  readonly path: string;
  readonly mode: number;
  readonly text: string;
}

/** Copies the binary. The copy gets a temporary name first, so that a running binary is not overwritten. */
export interface CopyStep {
  readonly kind: "copy";
  readonly from: string;
  readonly path: string;
  readonly mode: number;
}

export interface LinkStep {
  readonly kind: "link";
  readonly path: string;
  readonly target: string;
}

/** A system group, created with groupadd if it is missing. */
export interface GroupStep {
  readonly kind: "group";
  readonly name: string;
}

/** A system user who cannot log in, created with useradd if it is missing. */
export interface UserStep {
  readonly kind: "user";
  readonly name: string;
  readonly group: string;
  readonly home: string;
}

export type InstallStep = DirectoryStep | FileStep | CopyStep | LinkStep | GroupStep | UserStep;

/** A step of the removal. */
export type RemoveStep =
  /** Removes a file. With `text`, only if it was not changed since its installation. */
  | { readonly kind: "remove-file"; readonly path: string; readonly text?: string }
  /** Removes a link, only if it still has this target. */
  | { readonly kind: "remove-link"; readonly path: string; readonly target: string }
  | { readonly kind: "remove-empty-directory"; readonly path: string }
  | { readonly kind: "remove-tree"; readonly path: string };

/**
 * Returns the steps that undo an installation, in reverse order. Groups and users are kept, since other files can belong to them. Data folders
 * with contents (CIB, logs, state of the ring) are kept unless `purge` is set. Files that an administrator has changed are kept too.
 */
export function removalSteps(steps: readonly InstallStep[], purge: boolean): readonly RemoveStep[] {
  const removals: RemoveStep[] = [];
  for (const step of [...steps].reverse()) {
    switch (step.kind) {
      case "file":
        removals.push({ kind: "remove-file", path: step.path, text: step.text });
        break;
      case "copy":
        removals.push({ kind: "remove-file", path: step.path });
        break;
      case "link":
        removals.push({ kind: "remove-link", path: step.path, target: step.target });
        break;
      case "directory":
        if (step.removal === "data" && purge) {
          removals.push({ kind: "remove-tree", path: step.path });
        } else if (step.removal !== "never") {
          removals.push({ kind: "remove-empty-directory", path: step.path });
        }
        break;
      case "group":
      case "user":
        break;
    }
  }
  return removals;
}
