/** A warning that the application which runs a node must get even if it reads no log. */
export interface NodeWarning {
  readonly code: "ASPEN_HAND_OVER" | "ASPEN_OTHER_CLUSTER" | "ASPEN_BACKUP" | "ASPEN_RESTORED";
  readonly message: string;
  /** The fact that an application needs from the message, in a form that it can parse. */
  readonly detail?: string;
}

export class NodeWarnings {
  readonly #listeners = new Set<(warning: NodeWarning) => void>();

  listen(listener: (warning: NodeWarning) => void): void {
    this.#listeners.add(listener);
  }

  emit(warning: NodeWarning): void {
    for (const listener of this.#listeners) listener(warning);
  }
}
