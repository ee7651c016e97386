'use strict';

// The source of docs/options.md and of lib/options/option-names.js.

/**
 * Each row has the form `support | name | description`. In a description, 'single quotes' mark code and
 * "double quotes" mark a string value. The levels of support are:
 * - `own`: the option exists only in this package.
 * - `supported`: the option works as in ioredis, except where the description differs.
 * - `ignored`: the option is accepted and has no effect.
 * - `rejected`: the option throws an error, and the description becomes part of the message.
 * @typedef {'own' | 'supported' | 'ignored' | 'rejected'} Support
 * @typedef {{name: string, support: Support, description: string}} Row
 */

const table = `
supported | host | Host name or IP address. A new value assigned to 'client.options.host' applies to the next connection
supported | port | TCP port. A new value assigned to 'client.options.port' applies to the next connection
supported | path | Path of a Unix domain socket, used instead of 'host' and 'port'
supported | family | IP version for a host name that has both: 4, 6 (also "IPv4", "IPv6"), or 0 for the first that connects
supported | username | ACL user for the data nodes. A new value assigned to 'client.options.username' applies to the next connection
supported | password | Password for the data nodes: a string, or a function (sync or async) that is called for each new connection and every 'passwordRefreshInterval'. A new value assigned to 'client.options.password' applies to the next connection
supported | db | Number of the logical database
supported | tls | Enables TLS for the data nodes. Takes the [options of tls.connect](#options-in-tls-and-sentineltls), or '{}' for the defaults
supported | connectionName | Name for 'CLIENT SETNAME'. A name that the server rejects is ignored. Auxiliary connections of the client add the prefix 'lane:'
supported | disableClientInfo | If true, the client does not send 'CLIENT SETINFO'
supported | clientInfoTag | 'CLIENT LIST' shows the library as 'jambonz-redis-native(TAG)'
supported | connectTimeout | Timeout for one connection attempt, including the TLS and Redis handshakes. 0 disables it
supported | keepAlive | Idle time before TCP keepalive probes start. Ten failed probes close the connection. 0 means 5 s, because a connection that waits for a job or a message can be idle for hours
supported | noDelay | Sets 'TCP_NODELAY'
supported | socketTimeout | Alias of 'suspectAfter'. The client closes the connection only after it has confirmed that the connection is dead
supported | commandTimeout | Alias of 'commandDeadline'. The timeout starts when the app calls the command, not when the client sends it
supported | keyPrefix | Prefix for every key. As in ioredis, it does not apply to patterns
supported | lazyConnect | If true, the client does not connect until the first command or 'connect()'
supported | enableOfflineQueue | If false, a command is rejected with 'ERR_REDIS_OFFLINE' while there is no connection
supported | enableReadyCheck | If false, the client also connects to a server that replies 'BUSY', so that it can send 'SCRIPT KILL'. This needs 'db: 0', because such a server rejects 'SELECT'. The client always waits for a server that is loading its data
supported | retryStrategy | Function that returns the reconnection delay after a lost connection or a failed attempt. Any result other than a number closes the client, and so does 'retryStrategy: null'. By default the first attempt is immediate, and each further delay is 'reconnectDelay' longer. A Sentinel update ends the delay early
supported | maxRetriesPerRequest | Queued commands are rejected after this many failed connection attempts. By default only 'commandDeadline' applies (ioredis: 20)
supported | reconnectOnError | Function that decides whether an error reply causes a reconnection. If it returns 2, the command is also retried, unless it is part of a transaction. It is not called for errors that the client retries itself, such as 'READONLY' and 'LOADING'
supported | autoResendUnfulfilledCommands | 'false' is the same as setting 'retry' to "never"
supported | autoResubscribe | If false, subscriptions are not restored after a reconnection
supported | blockingTimeout | A blocking command resolves to null if no reply arrives in this time. By default the command waits for its own timeout plus the deadline
supported | blockingTimeoutGrace | Extra time that is added to the timeout argument of a blocking command
supported | readOnly | For a client without Sentinels that only reads. It does not warn if its host is a replica, and does not prefer the master among the addresses of a host name. As in ioredis, it also sends 'READONLY' on every connection
supported | monitor | Creates the client in monitor mode, as 'monitor()' does
supported | stringNumbers | Returns integers as strings. Otherwise, integers beyond 2^53 are returned as BigInt and never rounded
supported | showFriendlyErrorStack | Error stacks show where the app called the command. This slows down every command
supported | scripts | Lua scripts by name, each passed to 'defineCommand()'
supported | sentinels | List of Sentinels as '{host, port}'. The default port is 26379
supported | name | Name of the master group. Required with 'sentinels'
supported | role | "master", or "slave" (also "replica", "slave-master") to read from a replica. If there is no replica, the client uses the master
supported | sentinelUsername | ACL user for the Sentinels
supported | sentinelPassword | Password for the Sentinels, in the same forms as 'password'
supported | sentinelTLS | Enables TLS for the Sentinels. Takes the same options as 'tls'
supported | sentinelCommandTimeout | Alias of 'sentinelTimeout'
supported | sentinelRetryStrategy | Works like 'retryStrategy', but is called when no Sentinel replies or none knows the master group
supported | updateSentinels | If false, the client ignores Sentinels that are not in the configured list
supported | natMap | Maps announced addresses to reachable addresses: an object, or a function that is called once for each address. The variable takes 'ANNOUNCED:PORT=REACHABLE:PORT' pairs, separated by commas
ignored | enableTLSForSentinelMode | 'tls' also applies in Sentinel mode
ignored | failoverDetector | The client always subscribes to all Sentinels
ignored | sentinelReconnectStrategy | Sentinel connections use a built-in reconnection schedule
ignored | sentinelMaxConnections | The client connects to all Sentinels
ignored | disconnectTimeout | A closing client waits at most two seconds for replies
ignored | maxLoadingRetryTime | The client always waits for a server that is loading its data
ignored | enableAutoPipelining | Commands are always batched, and sent at the next 'process.nextTick'
ignored | autoPipeliningIgnoredCommands | Commands are always batched, and sent at the next 'process.nextTick'
ignored | offlineQueue | These options have no effect in ioredis either
ignored | commandQueue | These options have no effect in ioredis either
supported | protocol | 3 requests RESP3 (the default of ioredis 6) and falls back to RESP2 if the server rejects it. Push messages are emitted as 'push' events
supported | replyMapping | Applies to RESP3. "resp3" returns maps as objects, doubles as numbers and big numbers as BigInt. "legacy" returns the same values as RESP2
rejected | Connector | sockets are opened by the addon
rejected | preferredSlaves | the client chooses a replica by the state of its link to the master; use natMap, or connect to the replica directly
ignored | maintNotifications | A node that is moved closes its connections, and the client reconnects immediately
ignored | maintEndpointType | The client does not use maintenance notifications
ignored | maintRelaxedCommandTimeout | The client does not use maintenance notifications, so 'commandDeadline' always applies
ignored | maintRelaxedSocketTimeout | The client does not use maintenance notifications
rejected | himportFieldsets | prepare the field sets with himport() after each ready event
own | url | 'redis[s]://[[user]:password@]host[:port][/db]'. Other options override the parts of the URL
own | commandDeadline | Total time that a command may wait for a connection and for its reply. By default a command waits 60 s for a connection or a new master, 15 s while the server rejects it temporarily, and 'answerDeadline' for the reply
own | answerDeadline | Time that a command may wait for the reply of a connected server, which may be paused or busy with a script. The default is ten minutes. If this option is set and 'commandDeadline' is not, it also limits the wait for a connection
own | retry | Selects the commands that are [retried after a lost connection](reliability.md#retries-after-a-lost-connection): "idempotent", "always" or "never"
own | followPromotion | "early" uses a promoted replica as soon as it reports the master role ([guarantees](reliability.md#writes-in-a-failover)). "announced" waits for the Sentinels to announce it, about a second longer; in a planned failover, writes that the old master acknowledges in that time are lost
own | holdLimit | Maximum time that writes wait for the promotion of a replica that a Sentinel has selected. After that, writes continue on the old master, unless the Sentinels have replaced it
own | heartbeatInterval | Interval between checks of the role of the node. The default is 500 with Sentinels. Without Sentinels it is 5 s, and an idle client sends no checks
own | suspectAfter | Stall timeout. If commands are in flight and no data arrives for this long, the client checks with the Sentinels and the node whether the node is alive
own | sentinelTimeout | Timeout for connecting to a Sentinel and for each of its replies. By default the client skips a Sentinel that has not replied after 400 ms plus four round trips, and closes that connection after 10 s
own | reconnectDelay | First delay between connection attempts. Each further delay is longer by this amount
own | reconnectDelayMax | Maximum delay between connection attempts. A Sentinel update ends the delay early
own | queueMaxCommands | Maximum number of commands in the offline queue. By default only 'queueMaxBytes' limits the queue
own | queueMaxBytes | Maximum size of the offline queue in bytes
own | waitReplicas | A write resolves only after this many replicas have acknowledged it. One 'WAIT' covers all writes in flight
own | waitTimeout | How long a write waits for 'waitReplicas' after it was sent
own | passwordRefreshInterval | Interval between calls of a password function, so that open connections can authenticate with a new password. With 0, the function is called only for new connections. The default is 10 s, or 1 s for a password file
own | slowCommand | Commands that take longer than this cause a warning and are counted by name in 'stats().slow'. 0 disables the check
`;

/** Options in `tls` and `sentinelTLS`: all options of Node's `tls.connect`, and `files`. */
const tls = `
supported | ca | CA certificates in PEM format, or a list of them. The default is the CAs that Node.js trusts, including those from 'NODE_EXTRA_CA_CERTS', '--use-system-ca' and '--use-openssl-ca'
supported | cert | Client certificate and its chain in PEM format
supported | key | Private key in PEM format. If this is a list, the first key is used
supported | passphrase | Passphrase of the private key
supported | servername | Name that the server certificate must match. The default is the host
supported | checkServerIdentity | Function that replaces the check of the name, as in Node.js. It is called for each connection whose certificate chain is trusted, before a password is sent
supported | rejectUnauthorized | 'false' accepts any certificate (a P-521 key requires TLS 1.3). 'NODE_TLS_REJECT_UNAUTHORIZED=0' has the same effect if the option is absent, and causes a warning
supported | minVersion | "TLSv1.2" or "TLSv1.3". Older versions are never used
supported | maxVersion | "TLSv1.2" or "TLSv1.3"
supported | secureProtocol | "TLS_method" or "TLSv1_2_method"
supported | host | Overrides the client option 'host'. Not allowed with Sentinels
supported | port | Overrides the client option 'port'. Not allowed with Sentinels
own | files | Paths of PEM files as '{ca, cert, key}'. The files are read again for each new connection. This option is specific to this package
ignored | honorCipherOrder | These options apply only to servers
ignored | dhparam | These options apply only to servers
ignored | sessionIdContext | These options apply only to servers
ignored | sessionTimeout | These options apply only to servers
ignored | ticketKeys | These options apply only to servers
ignored | requestCert | A client always requests the server certificate
ignored | isServer | These options apply only to servers
ignored | server | These options apply only to servers
ignored | SNICallback | These options apply only to servers
ignored | ALPNCallback | These options apply only to servers
ignored | minDHSize | Finite-field Diffie-Hellman is never used
ignored | session | Sessions are resumed automatically
ignored | enableTrace | These options do not affect the connection
ignored | highWaterMark | These options do not affect the connection
ignored | allowHalfOpen | The connection is closed when either side ends it
ignored | readable | These options do not affect the connection
ignored | writable | These options do not affect the connection
rejected | pfx | pass cert and key in PEM format (openssl pkcs12 -in FILE -nodes)
rejected | ciphers | the cipher suites are fixed: AES-GCM and ChaCha20-Poly1305 with ephemeral keys
rejected | sigalgs | the certificate determines the signature algorithms
rejected | ecdhCurve | the curves are fixed: X25519, P-256 and P-384
rejected | crl | revocation lists are not read; remove the CA from the ca option instead
rejected | secureOptions | use minVersion and maxVersion
rejected | secureContext | pass ca, cert and key instead
rejected | allowPartialTrustChain | every CA certificate in ca is trusted, regardless of its issuer
rejected | ALPNProtocols | the client does not negotiate a protocol
rejected | pskCallback | the client authenticates with certificates only
rejected | requestOCSP | OCSP responses are not checked
rejected | clientCertEngine | the key must be in PEM format
rejected | privateKeyEngine | the key must be in PEM format
rejected | privateKeyIdentifier | the key must be in PEM format
rejected | socket | sockets are opened by the addon
rejected | fd | sockets are opened by the addon
rejected | onread | sockets are opened by the addon
rejected | signal | use disconnect()
rejected | path | TLS requires TCP; for a Unix domain socket, set path in the client options
rejected | lookup | host names are resolved by the operating system
rejected | hints | host names are resolved by the operating system
rejected | localAddress | the operating system chooses the local address and port
rejected | localPort | the operating system chooses the local address and port
rejected | family | set it in the client options, not in the TLS options
rejected | noDelay | set it in the client options, not in the TLS options
rejected | keepAlive | set it in the client options, not in the TLS options
rejected | keepAliveInitialDelay | use the client option keepAlive
rejected | autoSelectFamily | all addresses of a host name are always tried
rejected | autoSelectFamilyAttemptTimeout | the next address is tried after 250 ms
rejected | timeout | use the client options connectTimeout and socketTimeout
rejected | profile | the TLS profiles of ioredis are not included; pass the CA certificate as ca
`;

/** @param {string} text @returns {Row[]} */
const rowsOf = (text) =>
  text
    .trim()
    .split('\n')
    .map((line) => {
      const [support, name, description] = line.split('|').map((cell) => cell.trim());
      return { name, support: /** @type {Support} */ (support), description };
    });

module.exports = { OPTIONS: rowsOf(table), TLS_OPTIONS: rowsOf(tls) };
