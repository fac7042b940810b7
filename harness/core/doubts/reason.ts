/** A row of the table of reasons for an unknown verdict. */
export type Reason = {
  /** A sentence that says what this code means in any run. */
  readonly meaning: string
  /** Sentences that say what the user can do about it. */
  readonly remedy: string
  /** If set, ordeal saw the system misbehave, rather than failing to test it. A suite's `known` can accept such a finding. */
  readonly isFinding?: true
  /** If set, the finding is that something took too long, which an overloaded machine can cause too. */
  readonly restsOnTimeout?: true
}

export type Reasons = { readonly [code: string]: Reason }
