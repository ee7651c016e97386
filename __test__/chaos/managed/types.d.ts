// Types of the chaos test's deployment without Sentinels.

import type { Closing } from '../../../scripts/servers/closing-proxy';
import type { ManagedDeployment } from '../../../scripts/servers/managed-deployment';
import type { Settings } from '../../../scripts/servers/server-config';

export type AppName = 'native' | 'native-timeout' | 'original';

export interface Target {
  text: string;
  /** By default, the target applies to both apps with this package. */
  only?: AppName;
  holds(outcome: Outcome): boolean;
}

export interface Fault {
  id: string;
  /** What happens to the old primary. */
  title: string;
  /** How the old primary closes a connection that writes, once it is a replica. */
  closing?: Closing;
  /** The only values of `moveAfter` with which the fault is worth running. */
  moves?: number[];
  /** Resolves when the old primary executes no more writes, and the replica is promoted. */
  inject(deployment: ManagedDeployment): Promise<unknown>;
  targets: Target[];
}

/** One deployment with its apps. Times are ms. */
export interface Case {
  /** The id of the fault. */
  id: string;
  apps: AppName[];
  /** With TLS and a password. */
  isSecure: boolean;
  /** From the promotion until the name moves. */
  moveAfter: number;
  /** How long the apps then get to resume. */
  limit: number;
  settings: Settings;
}

/** What the new primary has of one app. An item is a call's record, a lock, a person in a queue or a counter of visits. */
export interface Stored {
  /** By the id of its write: 1 for an item that exists, or the value of a counter of visits. */
  items: Map<string, number>;
  /** The counter of phone calls. */
  counter: number;
}

/** What one app measured in one run. */
export interface Outcome {
  /** The longest waits in ms, or Infinity if a call still waits. A count is the `incrKey` of a phone call. */
  longestWrite: number;
  longestRead: number;
  longestCount: number;
  unsettled: number;
  failedWrites: number;
  failedReads: number;
  /** Whether the new primary has a write that began after the name had moved. */
  hasResumed: boolean;
  /** Items that the new primary lacks, whatever the result of their write was. */
  missing: number;
  /** The part of `missing` whose write was acknowledged. */
  lost: number;
  /** The part of `lost` that began after the promotion, which replication cannot explain. */
  lostAfterPromotion: number;
  /** Counters that were incremented once, and are above 1. */
  twice: number;
  /** The final counter of phone calls, which should be 0. */
  counter: number;
  /** What the app has logged, except at the level `debug`. */
  log: string[];
}

/** The runs of one app in one fault, with and without TLS. */
export interface Row extends Pick<Case, 'id' | 'moveAfter'> {
  app: AppName;
  outcomes: Outcome[];
  missed: string[];
}
