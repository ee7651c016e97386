// The findings of doctor, and the result of its test failover.

export type FindingId = import('./finding-table').FindingId;
export type Level = 'ok' | 'warning' | 'failure';
export type Topic =
  'configuration' | 'sentinels' | 'failover' | 'access' | 'tls' | 'nodes' | 'memory' | 'time';

/** Text that begins a line of the report, or a command or link that has a line to itself. */
export type Instruction = string | { toCopy: string };

export interface UrgentAdvice {
  advice: string;
  instructions: Instruction[];
}

export interface Finding {
  /** A stable identifier for programs. */
  id: FindingId;
  level: Level;
  topic: Topic;
  /** Whether a failure affects normal operation or only a failover. */
  concerns?: 'work' | 'failover';
  text: string;
  /** What to do about it. */
  advice?: string;
  /** The start of `advice`, divided into lines for the text report. `--json` leaves this out. */
  instructions?: Instruction[];
  /** Another finding reports the cause of this one. */
  consequence?: boolean;
  /** This warning does not affect the exit code. */
  advisory?: boolean;
  /** The apps would survive a failover despite this failure, but a node could not follow the new master. */
  afterwards?: boolean;
  /** The report begins with this finding, because its advice comes before all other. `--json` leaves this out. */
  isFirst?: boolean;
  /** The addresses of the servers that have this problem, beginning with the main one. `--json` leaves this out. */
  servers?: string[];
}

/** A failover that an operator requests. */
export interface PlannedFailover {
  /** The replica to promote; by default, one that the Sentinels prefer. */
  to?: string;
}

/** What happened to the test writes during a planned failover. */
export interface FailoverFacts {
  /** The reason why the failover did not happen. */
  problem?: string;
  from?: string;
  to?: string;
  /** Whether writes were paused by this command (`held`), by Valkey (`coordinated`) or not at all (`plain`). */
  way: 'held' | 'coordinated' | 'plain';
  /** How long writes were paused. */
  waited?: number;
  /** Why acknowledged writes may be lost although a pause was requested. */
  loss?: string;
  /** Remaining manual steps. */
  notes?: string[];
  early: boolean;
  /** The `min-replicas-to-write` of the old master. */
  minReplicas?: number;
  moments: { step: string; at: number; by: string }[];
  written: number;
  acknowledged: number;
  /** Writes that were acknowledged but are missing on the new master. */
  lost: number;
  repeated: number;
  /** Writes that were rejected but are present on the new master. */
  uncertain: number;
  /** The number of rejected writes for each error code. */
  failed: Record<string, number>;
  /** Longest time between two acknowledgements. */
  outage: number;
}
