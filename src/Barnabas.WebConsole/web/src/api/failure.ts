/** A request that failed. `code` is that of the API, or "unreachable" if no answer came. */
export class Failure extends Error {
  constructor(
    readonly code: string,
    message: string,
  ) {
    super(message);
  }

  /** Whether the same request may succeed later. */
  get transient(): boolean {
    return this.code === "unreachable" || this.code === "unavailable";
  }
}

export function asFailure(error: unknown): Failure {
  return error instanceof Failure ? error : new Failure("internal", error instanceof Error ? error.message : "Failed.");
}

export function unreachable(): Failure {
  return new Failure("unreachable", "The server of this console does not answer.");
}
