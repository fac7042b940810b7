/** What a system adds to `cluster()` and `ordeal up`, where the user's own code is the client. A topic may also be a queue. */
export type ApplicationSupport = {
  /** Returns what client libraries take for the node at this `host:port`. The default is that address itself. */
  connectionString?(address: string): string
  /** Returns the node that leads the topic, or undefined if none does. */
  leaderOf?(topic: string, partition: number): Promise<string | undefined>
  /** Returns the node that the word `leader` means in a test of this topic, or in a test that has named none. */
  leader?(topic: string | undefined): Promise<string | undefined>
  /** Returns the bodies of all messages in the topic, and leaves them there. Rejects unless it has seen them all. */
  readAll?(topic: string): Promise<readonly string[]>
  /** Makes a write that changes none of the user's data. Rejects if the node does not take it, and returns false if ordeal may not write. */
  tryWrite?(host: string, deadlineMs: number): Promise<boolean>
  /** Waits until what the user has declared so far would survive a fault. */
  awaitStored?(): Promise<void>
}
