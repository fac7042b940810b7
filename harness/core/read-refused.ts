/** The default test of readiness throws this if a node takes connections, but its client's read is not ok. */
export class ReadRefused extends Error {
  /** The error that the client reported. */
  readonly why: string

  constructor(outcome: string, why: string) {
    super(`a read was answered with ${outcome}: ${why}`)
    this.why = why
  }
}
