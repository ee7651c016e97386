/**
 * The facts that doctor collects. Durations are in milliseconds. The field
 * names are part of the output of `doctor --json`, except those that
 * cli/doctor/report/json.js lists.
 */

import type { ConfigurationFacts, ConnectionCount, Reach } from '../connection/types';

/** What one Sentinel reports. A field is undefined if the Sentinel did not report it. */
export interface SentinelFacts {
  address: string;
  /** False if the Sentinel was only discovered through other Sentinels. */
  configured: boolean;
  /** Other configured addresses of the same Sentinel. */
  repeated?: string[];
  /** The Sentinel is unreachable, and no other Sentinel lists it. */
  unknownToOthers?: boolean;
  reach: Reach;
  /** The apps have no password, and the server would not admit them without their client certificate. */
  needsCertificate?: boolean;
  rtt?: number;
  /** The reply to ROLE. Anything but `sentinel` means that the port is wrong. */
  role?: string;
  id?: string;
  version?: string;
  tilt?: boolean;
  clockOffset?: number;
  /** `resolve-hostnames`, which only an operator may read. */
  resolvesNames?: boolean;
  /** The address of the master, or null if the Sentinel does not monitor that name. */
  names?: string | null;
  otherNames?: string[];
  master?: MonitoredInstance & {
    epoch: number;
    quorum: number;
    downAfter: number;
    failoverTimeout: number;
    replicas: number;
    otherSentinels: number;
    /** How long the master has had the flag `s_down`. */
    flaggedFor?: number;
    /** The master has not replied since this Sentinel started or was reset. */
    hasNeverReplied?: boolean;
    /** The value of `performance.now()` after these fields were read. */
    readAt?: number;
  };
  /** What each node last reported to this Sentinel. Collected only while the master does not reply. */
  lastSeen?: DataPosition[];
  /** The ACL denies SENTINEL INFO-CACHE. The apps do not need that command, so `denied` leaves it out. */
  isLastSeenDenied?: boolean;
  peers?: PeerFacts[];
  replicas?: ReplicaFacts[];
  /** SENTINEL CKQUORUM. */
  quorumCheck?: { ok: boolean; message: string };
  /** PSUBSCRIBE is allowed; where it is denied the client polls. */
  subscribed?: boolean;
  /** What the ACL denies the other Sentinels when they ask for a vote. */
  votesDenied?: Denial[];
  /** Commands that the ACL denied. */
  denied: string[];
}

/** How far a node has come in which history of writes. */
export type DataPosition = Pick<NodeFacts, 'runId' | 'replicationId' | 'offset'>;

/** What a Sentinel reports about a master, a replica or another Sentinel. */
export interface MonitoredInstance {
  flags: string[];
  /** The time since the instance last replied to a PING. */
  silence: number;
}

export interface PeerFacts extends MonitoredInstance {
  address: string;
  id: string;
}

/** A replica as a Sentinel sees it. */
export interface ReplicaFacts extends MonitoredInstance {
  address: string;
  runId?: string;
  priority: number;
  link: string;
  /** How long the link has been down. Negative if the replica has had none since it started. */
  linkDownFor?: number;
  /** The time since the replica last replied to INFO. */
  infoAge?: number;
  /** The replica has never replied to INFO. */
  isUnidentified?: boolean;
}

/** Commands that the ACL denies another user. */
export interface Denial {
  user: string;
  /** The first characters of the ids of the Sentinels that log in as this user. */
  sentinels?: string[];
  commands: string[];
}

/** What decides whether a node can change its role. A field is undefined if doctor could not read it. */
export interface PromotionFacts {
  /** Commands of a promotion that have another name. */
  renamed: string[];
  /** Commands of a promotion that have no name. */
  removed: string[];
  /** Whether the node has executed SLAVEOF since it started. Collected only if a command is renamed. */
  hasChangedRole?: boolean;
  /** Commands of a promotion that the ACL denies the Sentinels. */
  denied?: Denial[];
  /** The nodes that could not log in to this one as its replicas. */
  refuses?: { address: string; reason: string }[];
  /** Whether the Sentinels' connections prove that they could log in again. */
  isLoginCurrent?: boolean;
  /** Whether a failed snapshot makes the node reject writes. */
  stopsAfterFailedSave?: boolean;
  tlsReplication?: boolean;
  /** `tls-auth-clients` is `yes` or `optional`. In both cases, the node rejects an unsuitable certificate. */
  asksForCertificate?: boolean;
  /** With `tls-client-cert-file`, the node does not present its server certificate to a master. */
  hasClientCertificate?: boolean;
  /** Another node may log in with a certificate that doctor cannot read, so `refuses` may be incomplete. */
  hasUnknownLogins?: boolean;
  /** `min-replicas-to-write`, which an operator may read even if the apps may not. */
  minReplicas?: number;
}

export interface NodeFacts {
  address: string;
  /** The role according to the Sentinels; `any` without Sentinels. */
  expected: 'master' | 'replica' | 'any';
  reach: Reach;
  /** The apps have no password, and the server would not admit them without their client certificate. */
  needsCertificate?: boolean;
  rtt?: number;
  role?: string;
  runId?: string;
  /** Offsets can be compared only between nodes with the same replication id. */
  replicationId?: string;
  /** The replication id before the last promotion, and the offset up to which the node shares its data. */
  previousHistory?: { id: string; offset: number };
  /** The master of a replica. */
  follows?: string;
  link?: string;
  /** `master_link_down_since_seconds`. */
  secondsWithoutLink?: number;
  version?: string;
  flavour?: string;
  user?: string;
  offset?: number;
  /** How much of the master's data a linked replica still lacked a second after the master was examined. */
  missingBytes?: number;
  /** Whether it still lacked some of that data after five seconds. */
  isOverdue?: boolean;
  /** The value of `performance.now()` after the offset was read. */
  offsetReadAt?: number;
  /** The replicas that a master reports; `lag` is in seconds. */
  replicas?: { address: string; state: string; offset: number; lag: number }[];
  /** The number of online replicas that a master lists in ROLE. */
  replicasInRole?: number;
  /** The addresses of the node's online replicas, also if it is a replica itself. */
  followers?: string[];
  /** The `replica-priority` of a replica. */
  priority?: number;
  loading?: boolean;
  /** The server's estimate, in seconds. */
  loadingLeft?: number;
  loadedPercent?: number;
  /** A full sync is in progress. */
  syncing?: boolean;
  cluster?: boolean;
  minReplicas?: number;
  /** Whether `min-replicas-to-write` is in effect, which INFO shows without its value. */
  needsReplicas?: boolean;
  promotion?: PromotionFacts;
  /** On a replica: commands that the apps need, and that are denied or unknown. */
  unavailable?: string[];
  maxmemory?: number;
  usedMemory?: number;
  policy?: string;
  evicted?: number;
  /** RDB snapshots are configured. */
  snapshots?: boolean;
  /** `repl-diskless-sync-delay` in seconds, if the node replicates without a disk. */
  syncDelay?: number;
  appendOnly?: boolean;
  configFile?: string;
  /** `systemd`, `upstart` or `no`. */
  supervisor?: string;
  /** `repl-backlog-size` in bytes. */
  backlogSize?: number;
  /** `ok` or `err`. */
  lastSave?: string;
  lastAppend?: string;
  clients?: number;
  maxClients?: number;
  /** Collected only when the server is close to `maxClients`. */
  holders?: ConnectionCount[];
  /** The master's connections from the proxy for clients without Sentinel support, by host. */
  proxyConnections?: ConnectionCount[];
  clockOffset?: number;
  /** Half of the round trip in which the clock was read. */
  clockError?: number;
  /** Commands that the apps need and the ACL denies. */
  denied: string[];
  /** The denied commands that the client uses to ask a replaced master what it executed. */
  deniedAtParting?: string[];
  /** The ACL restricts the user to certain keys. */
  keysDenied?: boolean;
  /** The ACL denies the sets of the accounts' calls, `active-call-sids:*`. */
  callSetsDenied?: boolean;
  /** The ACL rules that the user lacks for the script with which the helpers' counters count exactly once. */
  countersLack?: string[];
  /** The ACL denies the database (Valkey 9.1 and newer). */
  databaseDenied?: boolean;
  /** Commands that the apps need and that fail for another reason than the ACL, with the first error message. */
  failed?: { names: string[]; message: string };
  /** The result of a test write: `OK` or the error message. */
  write?: string;
  /** The test write has reached its deadline. */
  isWriteUnanswered?: boolean;
  move?: import('./migration').MigrationFacts;
  /** On a replica that has lost its master during a migration: the address of the old Redis. */
  migratesFrom?: string;
  /** Diagnostic commands that the ACL denies. */
  unseen: string[];
}

export interface TlsFacts {
  address: string;
  ok: boolean;
  /** The reason why the handshake failed. */
  failure?: string;
  authorized?: boolean;
  code?: string;
  protocol?: string;
  subject?: string;
  names?: string;
  issuer?: string;
  /** The chain of CAs, ending with the root, as far as the server and the CA file provide it. */
  chain?: string[];
  /** A server would reject it as a client certificate, because of its extended key usage or that of a CA. */
  lacksClientAuth?: boolean;
  validFrom?: string;
  validTo?: string;
  /** The date of this machine. */
  checkedAt?: string;
  /** The certificate was valid when this package was installed, so the clock may have jumped since. */
  validAtInstallation?: boolean;
  daysLeft?: number;
  /** The certificate is in the last third of its lifetime, and expires within 30 days. */
  needsRenewal?: boolean;
  nameProblem?: string;
}

/** The result of connecting a client with the app's options. */
export interface ClientFacts {
  readyAfter?: number;
  error?: { code: string; message: string };
  node?: string;
  /** One message for each server that was sent a password but does not require one. */
  needless?: string[];
  /** The address of the server for each message in `needless`. `--json` leaves it out. */
  servers?: string[];
  /** Seconds until the first certificate of each kind expires. */
  certificateExpiry?: { server?: number; ca?: number; client?: number };
  /** The same, among the certificates that need renewal. */
  certificatesToRenew?: { server?: number; ca?: number; client?: number };
}

/** Something that the app may see, but doctor cannot. */
export interface BlindSpot {
  text: string;
  advice: string;
}

/** The library of an app that does not run this package, or will not after a restart. */
export interface AppLibrary extends ReadingDifferences {
  /** `original` is realtimedb-helpers. With `not-loaded`, this package is installed, and with `unknown` neither is. */
  state: 'original' | 'original-after-restart' | 'not-loaded' | 'unknown';
  /** That of the installed realtimedb-helpers. */
  version?: string;
  /** The app reads its variables differently from this package, and has no connection. */
  cannotConnect?: boolean;
  /** The app is connected, but this package cannot connect with its variables. The listed ones may be the cause. */
  swapProblem?: { reason: string; variables: string[] };
}

/** Where realtimedb-helpers reads an app's variables differently from this package. */
export interface ReadingDifferences {
  /** The variables that it ignores, and that a connection may need. */
  ignored: string[];
  /** Those that it cannot use as they are written, for example in quotation marks. */
  unusable: string[];
  /** It uses TLS, although ENABLE_JAMBONES_REDIS_TLS has a value such as `false`. */
  enablesTls: boolean;
}

/** An app whose entry in pm2's saved process list differs from the running process. */
export interface OutdatedPm2App {
  name: string;
  /** The path of the saved list. */
  file: string;
  /** The names of the variables that differ. */
  variables: string[];
}

/** A process on this machine that uses Redis without Sentinel support. */
export interface FixedAddressClient {
  program: string;
  pid: number;
  /** `unknown` if the process belongs to another user, and `other` if it does not use this deployment. */
  route: 'direct' | 'proxy' | 'unknown' | 'other';
  /** The address of the data node or of the proxy. */
  address?: string;
  /** Why the proxy cannot be used. */
  problem?: string;
  /** Why drachtio cannot read its blacklist. */
  blacklistProblem?: string;
  /** The settings of drachtio name a server for the blacklist, but no key. */
  lacksBlacklistKey?: boolean;
}

export interface Facts {
  fixedAddressClients?: FixedAddressClient[];
  /** The process that `--pid` selected. */
  app?: {
    pid: number;
    blindSpots: BlindSpot[];
    /** The app's connection has the configured port, but an IP address that the configured name does not have now. */
    formerAddress?: string;
    library?: AppLibrary;
    endsOnRejection?: boolean;
    pm2CatchesRejections?: boolean;
  };
  outdatedPm2Apps?: OutdatedPm2App[];
  /** Files with settings that doctor has not read, because they are too large. */
  oversizedFiles?: string[];
  /** The other files that doctor has skipped. `pid` is the process that names the file. */
  unreadableFiles?: { file: string; problem: string; pid?: number }[];
  configuration: ConfigurationFacts;
  client?: ClientFacts;
  sentinels: SentinelFacts[];
  /** Configured Sentinels of another deployment. */
  strangers?: SentinelFacts[];
  nodes: NodeFacts[];
  /** Replicas that the Sentinels know, but do not list. */
  unannounced?: NodeFacts[];
  /** If the Sentinels' master is a replica: its master, that node's master, and so on. */
  upstream?: NodeFacts[];
  /** The IP addresses of the servers' host names. */
  hosts?: { name: string; addresses: string[] }[];
  tls: TlsFacts[];
  /** Servers that were contacted in plain text but expect TLS. */
  speaksTls: string[];
}
