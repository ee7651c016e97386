// The settings of an app, and the result of connecting with them. The facts appear in `--json`, so they hold no secrets.

import type { Password, Redis, RedisOptions, TlsOptions } from '../../index.js';
import type { FailureCause } from '../../lib/types';
import type { Address } from '../shared/types';

/** A client, with the types that the package publishes. */
export type Client = Redis;

/** How to log in to a node or a Sentinel. */
export interface Access {
  username?: string;
  password?: Password;
  tls?: TlsOptions;
  natMap?: Record<string, Address>;
  family?: number;
}

/** The client options that the variables of an app give. They contain secrets. */
export interface AppOptions
  extends Omit<RedisOptions, keyof Access | 'port' | 'sentinels' | 'sentinelPassword' | 'sentinelTLS'>,
    Access {
  sentinels?: Address[];
  sentinelTLS?: TlsOptions;
  sentinelPassword?: Password;
  port?: number;
}

/** The result of connecting with the app's credentials. */
export interface Reach extends FailureCause {
  ok: boolean;
  /** The time until the connection was ready or failed. */
  ms: number;
  code?: string;
  message?: string;
  /** Set if the TCP connection timed out. */
  dropped?: { from: string; to: string };
  /** Set if `maxclients` is reached: the connections that are visible from this machine. */
  holders?: ConnectionCount[];
}

/** A process or a machine, and how many connections it has to a server. */
export interface ConnectionCount {
  name: string;
  count: number;
}

/**
 * How the apps' user was tested when doctor runs with the operator's credentials: by authenticating (`login`), or
 * with ACL DRYRUN (`rights`).
 */
export type AppsUser = 'login' | 'rights' | 'disabled' | 'untested';

export interface ConfigurationFacts {
  mode: 'sentinel' | 'standalone';
  /** The variables that are set, secrets masked. */
  variables: Record<string, string>;
  /** Missing or malformed variables, with the message of their ConfigurationError. */
  problems: { variable: string; message: string }[];
  /** Variables that no app reads; `meant` is the known variable with a similar name. */
  unknown: { variable: string; meant?: string }[];
  /** Variables that are ignored in this mode. */
  unused: string[];
  sentinels: Address[];
  masterName?: string;
  waitReplicas?: number;
  socketTimeout?: number;
  node?: Address;
  /** Whether `node` is the proxy for clients without Sentinel support. */
  isProxy?: boolean;
  tls: boolean;
  sentinelTls: boolean;
  tlsFiles: boolean;
  /** The variable of a client certificate or key that is ignored, because the other one is missing. */
  unpaired?: string;
  /** Whether NODE_EXTRA_CA_CERTS is set. */
  extraCaCerts?: boolean;
  password: boolean;
  sentinelPassword: boolean;
  appsUser?: AppsUser;
}
