'use strict';

// Preloaded into `redis-native move`, which has no setting that would lead it through the proxies of a test.

const connections = require('../../cli/connection/dial');
const { fromText, toText } = require('../../cli/shared/address');

const routes = new Map(process.env.JAMBONES_REDIS_NAT_MAP.split(',').map((route) => route.split('=')));
const { dial } = connections;

connections.dial = (options) => dial({ ...options, ...fromText(routes.get(toText(options))) });
