'use strict';

// The warning of each command that starts or recommends a planned failover.

/** Redis does not show which library a client uses before version 7.2, so this warning is always given. */
const SWAP_FIRST =
  'Swap sbc-inbound and sbc-outbound first, if you have not yet: ' +
  'with realtimedb-helpers, they can crash when a failover interrupts the counting of a call.';

module.exports = { SWAP_FIRST };
