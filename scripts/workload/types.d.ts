// What a process under load records. Shared by the chaos test and the demo.

/** All kinds but `write` and `read` are looked for in Redis after the run. */
export type Kind = 'rpush' | 'hset' | 'multi' | 'overwrite' | 'counter' | 'lock' | 'write' | 'read';

/** One command of the load. Times are those of `sharedNow()`. */
export interface Entry {
  kind: Kind;
  id: string;
  issued: number;
  /** Undefined until the promise settles. */
  settled?: number;
  /** '' on success, otherwise the error code. */
  code?: string;
  /** For a read: it showed less than had been acknowledged before it was issued. */
  stale?: boolean;
  /** For a lock, whose id is its key, a space and a token: the reply said that this app has it. */
  isGiven?: boolean;
}

/** An event that the client emitted. */
export interface ClientEvent {
  at: number;
  name: string;
  detail?: unknown;
}

export interface Ledger {
  entries: Entry[];
  events: ClientEvent[];
  stoppedAt: number;
  waited?: Waited;
  /** The expected value of each counter, by key. */
  counters?: Record<string, number>;
}

/** The outcome of a repeated BLPOP and of a subscription. */
export interface Waited {
  /** Acknowledged items of the queue. */
  pushed: string[];
  popped: string[];
  /** Rejected, by code: pushes, pops and publications. */
  failed: Record<string, number>;
  /** When the last item and the last message came. */
  lastItem: number;
  lastMessage: number;
}

export interface Progress {
  acknowledged: number;
  /** When the last write was acknowledged. */
  lastAt: number;
}
