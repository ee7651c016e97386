'use strict';

// The source of docs/options.md and of lib/options/option-names.js.

/**
 * `own`: an option of this package only; `honoured`: works as in ioredis, or as `why` says; `meaningless`: accepted
 * without effect, for the reason in `why`; `refused`: throws an error with `why`.
 * @typedef {'own' | 'honoured' | 'meaningless' | 'refused'} Fate
 * @typedef {{name: string, fate: Fate, why: string}} Row
 */

const table = `
honoured | host | a new value assigned to client.options is used by the next connection
honoured | port | as host
honoured | path | Unix domain socket, instead of host and port
honoured | family | IP version for host names that have both: 4, 6 (also 'IPv4', 'IPv6'), or 0 for whichever answers first
honoured | username | ACL user of the data nodes. A new value assigned to client.options is used by the next connection
honoured | password | of the data nodes: a string, or a function (also async) that is called for each new connection and every passwordRefreshInterval. A new value assigned to client.options is used by the next connection
honoured | db | logical database
honoured | tls | options of Node's tls.connect, see below; {} for the defaults. With Sentinels it applies to the data nodes
honoured | connectionName | sets CLIENT SETNAME, unless the server refuses the name; further connections of the client put lane: before it
honoured | disableClientInfo | true: do not send CLIENT SETINFO
honoured | clientInfoTag | CLIENT LIST shows the library as jambonz-redis-native(tag)
honoured | connectTimeout | limit for one connection attempt, TLS and Redis handshake included; 0: no limit
honoured | keepAlive | idle time before TCP keepalive probes; ten unanswered ones end the connection; 0: 5 s, because a connection that waits for a job or a message may be silent for hours
honoured | noDelay | TCP_NODELAY
honoured | socketTimeout | alias of suspectAfter. The connection is closed only if there is proof that it is dead
honoured | commandTimeout | alias of commandDeadline; counts from when the command is issued, not from sending
honoured | keyPrefix | prepended to every key, but not to patterns, as in ioredis
honoured | lazyConnect | connect at the first command or 'connect()', not at once
honoured | enableOfflineQueue | false: a command without a connection is rejected with ERR_REDIS_OFFLINE
honoured | retryStrategy | called after a lost connection and after each failed attempt. Returns the delay; anything but a number closes the client, as does null in place of the function. Default: at once, then reconnectDelay more each time. News from a Sentinel ends any delay
honoured | maxRetriesPerRequest | queued commands are rejected after this many failed attempts. Default: no limit but commandDeadline (ioredis: 20)
honoured | reconnectOnError | called for each error reply, except for those that are retried anyway (READONLY, LOADING ...). 2 also sends the command again, unless it is part of a transaction
honoured | autoResendUnfulfilledCommands | false means retry: 'never'
honoured | autoResubscribe | false: subscriptions end with their connection
honoured | blockingTimeout | a blocking command that is not answered in time resolves to null. Default: the timeout of the command plus the deadline
honoured | blockingTimeoutGrace | added to the timeout that the command names itself
honoured | readOnly | sends READONLY on every connection, for replicas of a Cluster
honoured | monitor | makes a client like that of monitor()
honoured | stringNumbers | returns integers as strings. Otherwise those beyond 2^53 are BigInt, never rounded
honoured | showFriendlyErrorStack | error stacks show where a command was called. Slows down every command
honoured | scripts | see defineCommand
honoured | sentinels | list of '{host, port}'; the default port is 26379
honoured | name | of the master group, required with sentinels
honoured | role | 'master', or 'slave' (also 'replica', 'slave-master') to read from a replica, or from the master if there is no replica
honoured | sentinelUsername | as username, for the Sentinels
honoured | sentinelPassword | as password, for the Sentinels
honoured | sentinelTLS | as tls, for the Sentinels
honoured | sentinelCommandTimeout | alias of sentinelTimeout
honoured | sentinelRetryStrategy | called when no Sentinel answers or none knows the name. Default: as for retryStrategy
honoured | updateSentinels | false: ignore Sentinels that are not in the list
honoured | natMap | maps announced addresses to reachable ones: an object, or a function that is called once for each address; as a variable: ANNOUNCED:PORT=REACHABLE:PORT, separated by commas
meaningless | enableTLSForSentinelMode | tls also applies in Sentinel mode
meaningless | failoverDetector | the client always listens to all Sentinels
meaningless | sentinelReconnectStrategy | for ioredis' failover detector; connections to Sentinels have their own schedule here
meaningless | sentinelMaxConnections | for ioredis' failover detector; the client connects to all Sentinels
meaningless | disconnectTimeout | closing waits for answers for at most two seconds
meaningless | enableReadyCheck | a server that loads its data is always waited for
meaningless | maxLoadingRetryTime | see enableReadyCheck
meaningless | enableAutoPipelining | commands of one turn of the event loop are always sent together
meaningless | autoPipeliningIgnoredCommands | see enableAutoPipelining
meaningless | offlineQueue | ioredis declares it, and ignores it, too
meaningless | commandQueue | ioredis declares it, and ignores it, too
honoured | protocol | 3 requests RESP3 (the default of ioredis 6) and falls back to RESP2 if the server refuses it. Push messages are 'push' events
honoured | replyMapping | with protocol 3: 'resp3' returns maps as objects, doubles as numbers and big numbers as BigInt; 'legacy' returns what RESP2 would
refused | Connector | sockets are opened by the native half
refused | preferredSlaves | the replica is chosen by its connection to the master; use natMap or one Redis
meaningless | maintNotifications | a node that is moved closes its connections, and the client reconnects at once
meaningless | maintEndpointType | see maintNotifications
meaningless | maintRelaxedCommandTimeout | see maintNotifications; commandDeadline always applies
meaningless | maintRelaxedSocketTimeout | see maintNotifications
refused | himportFieldsets | prepare them by himport(), after each 'ready'
own | url | 'redis[s]://[[user]:password@]host[:port][/db]'; other options override its parts
own | commandDeadline | how long a command waits, for a connection and for its answer. Without it: 60 s for a connection or the next master, 15 s for a server that refuses it for now, and 'answerDeadline' for an answer
own | answerDeadline | how long a command waits for the answer of a connected server, which may be paused or busy with a script. Without it: ten minutes. If it is set and 'commandDeadline' is not, it also limits the wait for a connection
own | retry | which commands are sent again after a lost connection: 'idempotent' (those that are safe to repeat), 'always', 'never'
own | followPromotion | 'early': use a promoted node as soon as it reports itself as master ([guarantees](reliability.md#writes-in-a-failover)). 'announced': wait for Sentinel's announcement, about a second longer; in a planned failover, what the old master acknowledges meanwhile is lost
own | holdLimit | how long writes wait at most during a failover that makes no progress. A master that the Sentinels have replaced gets none, however long that takes
own | heartbeatInterval | interval at which the node is asked for its role. Without it: 500 with Sentinels; otherwise every 5 s while there are commands, and never while the client is idle
own | suspectAfter | after this long without data, with commands in flight, the client asks the Sentinels and the node whether it is alive
own | sentinelTimeout | limit for connecting to a Sentinel and for each of its answers. Without it, a Sentinel is passed over when its answer takes 400 ms plus four round trips, and its connection is given up after 10 s
own | reconnectDelay | first delay between connection attempts; it grows by this much each time
own | reconnectDelayMax | largest delay between connection attempts; news from a Sentinel ends any
own | queueMaxCommands | how many commands may wait for a connection. Without it, only 'queueMaxBytes' limits them
own | queueMaxBytes | how many bytes of commands may wait for a connection
own | waitReplicas | a write resolves once this many replicas have it ('WAIT')
own | waitTimeout | how long to wait for them; keep it below 'suspectAfter'
own | passwordRefreshInterval | interval at which a password function is called, so that open connections can authenticate with a new password; 0: only for new connections. Without it: 10 s, and 1 s for a password file
own | slowCommand | commands that take longer are counted by name in 'stats().slow', and cause a warning; 0: none
`;

/** Options in `tls` and `sentinelTLS`: all those of Node's `tls.connect`, and `files`. */
const tls = `
honoured | ca | PEM, or a list. Default: the authorities that Node.js trusts, including NODE_EXTRA_CA_CERTS, --use-system-ca and --use-openssl-ca
honoured | cert | PEM, with its chain
honoured | key | PEM; the first one of a list
honoured | passphrase | of the private key
honoured | servername | name that the server's certificate must have, instead of the host
honoured | rejectUnauthorized | false accepts any certificate (one with a P-521 key from TLS 1.3 on), as does NODE_TLS_REJECT_UNAUTHORIZED=0, which causes a warning
honoured | minVersion | TLSv1.2 or TLSv1.3; older versions are never used
honoured | maxVersion | TLSv1.2 or TLSv1.3
honoured | secureProtocol | TLS_method or TLSv1_2_method
honoured | host | instead of host beside tls; only without Sentinels
honoured | port | instead of port beside tls; only without Sentinels
own | files | {ca, cert, key}: paths of PEM files, read again for each new connection
meaningless | honorCipherOrder | applies to servers only
meaningless | dhparam | applies to servers only
meaningless | sessionIdContext | applies to servers only
meaningless | sessionTimeout | applies to servers only
meaningless | ticketKeys | applies to servers only
meaningless | requestCert | a client always requests the server's certificate
meaningless | isServer | applies to servers only
meaningless | server | applies to servers only
meaningless | SNICallback | applies to servers only
meaningless | ALPNCallback | applies to servers only
meaningless | minDHSize | finite-field Diffie-Hellman is never used
meaningless | session | sessions are resumed automatically
meaningless | enableTrace | does not affect the connection
meaningless | highWaterMark | does not affect the connection
meaningless | allowHalfOpen | a connection that one side ends is closed
meaningless | readable | does not affect the connection
meaningless | writable | does not affect the connection
refused | checkServerIdentity | the name is always checked, against servername or the host; give the name that the certificate has as servername
refused | pfx | give cert and key as PEM (openssl pkcs12 -in FILE -nodes)
refused | ciphers | AES-GCM and ChaCha20-Poly1305 with ephemeral keys are used, and nothing else can be chosen
refused | sigalgs | those of the certificate are used
refused | ecdhCurve | X25519, P-256 and P-384 are offered
refused | crl | revocation lists are not read; take the authority out of ca
refused | secureOptions | use minVersion and maxVersion
refused | secureContext | give ca, cert and key
refused | allowPartialTrustChain | an authority in ca is trusted whoever signed it
refused | ALPNProtocols | no protocol is negotiated
refused | pskCallback | only certificates are used
refused | requestOCSP | OCSP answers are not looked at
refused | clientCertEngine | the key must be PEM
refused | privateKeyEngine | the key must be PEM
refused | privateKeyIdentifier | the key must be PEM
refused | socket | sockets are opened by the native half
refused | fd | sockets are opened by the native half
refused | onread | sockets are opened by the native half
refused | signal | use disconnect()
refused | path | TLS is for TCP; path stands beside tls
refused | lookup | names are resolved by the system
refused | hints | names are resolved by the system
refused | localAddress | the system chooses it
refused | localPort | the system chooses it
refused | family | set it beside tls
refused | noDelay | set it beside tls
refused | keepAlive | set it beside tls
refused | keepAliveInitialDelay | use keepAlive, beside tls
refused | autoSelectFamily | all addresses of a name are tried
refused | autoSelectFamilyAttemptTimeout | the next address is tried after 250 ms
refused | timeout | use connectTimeout and socketTimeout, beside tls
refused | profile | ioredis' profiles are not known; give the authority as ca
`;

/** @param {string} text @returns {Row[]} */
const rowsOf = (text) =>
  text
    .trim()
    .split('\n')
    .map((line) => {
      const [fate, name, why] = line.split('|').map((cell) => cell.trim());
      return { name, fate: /** @type {Fate} */ (fate), why };
    });

module.exports = { OPTIONS: rowsOf(table), TLS_OPTIONS: rowsOf(tls) };
