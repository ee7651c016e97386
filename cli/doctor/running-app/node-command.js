'use strict';

// Node.js takes its options only from the arguments before the script.

/** The options of Node.js whose value may be the next argument. Those of V8 need an equals sign. */
const TAKES_VALUE = new Set(
  `-C -e -p -pe -r --allow-fs-read --allow-fs-write --build-sea --build-snapshot-config --conditions --cpu-prof-dir
  --cpu-prof-interval --cpu-prof-name --debug-port --diagnostic-dir --disable-proto --disable-warning
  --dns-result-order --env-file --env-file-if-exists --eval --experimental-config-file --experimental-default-type
  --experimental-loader --experimental-policy --experimental-sea-config --heap-prof-dir --heap-prof-interval
  --heap-prof-name --heapsnapshot-near-heap-limit --heapsnapshot-signal --icu-data-dir --import --input-type
  --inspect-port --inspect-publish-uid --loader --localstorage-file --max-http-header-size
  --max-old-space-size-percentage --network-family-autoselection-attempt-timeout --openssl-config --policy-integrity
  --print --redirect-warnings --report-dir --report-directory --report-filename --report-signal --require --run
  --secure-heap --secure-heap-min --snapshot-blob --title --tls-cipher-list --tls-keylog --trace-event-categories
  --trace-event-file-pattern --trace-require-module --unhandled-rejections --use-largepages --v8-pool-size
  --watch-kill-signal --watch-path --test-concurrency --test-coverage-branches --test-coverage-exclude
  --test-coverage-functions --test-coverage-include --test-coverage-lines --test-global-setup --test-isolation
  --test-name-pattern --test-reporter --test-reporter-destination --test-shard --test-skip-pattern --test-timeout`.split(
    /\s+/
  )
);

/**
 * @param {string[]} args the command line after `node`
 * @returns {{options: string[], script: string | undefined}} the script as it is written, so it may lack an extension
 */
function parseNodeCommand(args) {
  let end = 0;
  while (args[end]?.startsWith('-') && args[end] !== '--')
    end += TAKES_VALUE.has(args[end].replaceAll('_', '-')) ? 2 : 1;
  return { options: args.slice(0, end), script: args[args[end] === '--' ? end + 1 : end] };
}

module.exports = { parseNodeCommand };
