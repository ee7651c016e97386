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
export interface FailoverFacts extends WriteFigures {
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
}

/** The figures that depend on the final contents of the test list are null if doctor could not read it. */
export interface WriteFigures {
  written: number;
  acknowledged: number;
  /** Writes that were acknowledged but are missing on the new master. */
  lost: number | null;
  repeated: number | null;
  /** Writes that were rejected but are present on the new master. */
  uncertain: number | null;
  /** The number of rejected writes for each error code. */
  failed: Record<string, number>;
  /** Writes that were still waiting at the end. */
  unanswered: number;
  /** Longest time between two acknowledgements, or between the last one and the end. */
  outage: number;
  reads: number;
  failedReads: Record<string, number>;
  /** The longest wait of a read. */
  readWait: number;
}

export type DrillStep = 'refused' | 'closed' | 'silent' | 'cut-off' | 'failing' | 'reached' | 'resumed';

/** What happened to the test writes while doctor waited for a failover without Sentinels. */
export interface DrillFacts extends WriteFigures {
  way: 'external';
  /** The configured address. */
  from: string;
  /** The same address, if the client has reached another server there. */
  to?: string;
  early: false;
  moments: { step: DrillStep; at: number; by: string }[];
  endedBy: 'failover' | 'signal' | 'time-limit';
  /** The last write was acknowledged, and no command still waited. */
  isWorking: boolean;
  hasRunId: boolean;
  /** The longest time for which the connection got no reply. */
  silence: number;
  /** A new connection has reached another server, but the client has not. */
  stayedBehind?: boolean;
  /** Why the list could not be read at the end. */
  unchecked?: string;
  /** Even the first write is missing. */
  lostAll?: boolean;
}

/** Adds what the reader of a bug report needs to know. */
export interface DrillReport extends DrillFacts {
  problem?: string;
  /** The version of this package. */
  client: string;
  /** The name and version of the first server. */
  server?: string;
  tls: boolean;
  retry?: string;
  socketTimeout?: number;
}
