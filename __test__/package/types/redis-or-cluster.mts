// Functions of packages that take whatever client there is. Compiled only.

import { Cluster, type ClusterNode, type ClusterOptions, type NodeRole, Redis } from '@jambonz/redis-native';
import { resolvesTo } from './assert-type.mjs';

async function use(client: Redis | Cluster) {
  client.on('error', () => undefined).once('ready', () => undefined);
  client.defineCommand('mine', { lua: 'return 1', numberOfKeys: 0 });
  resolvesTo<string | null>()(client.get('key'));
  resolvesTo<number>()(client.hset('hash', { field: 1 }));
  await client.multi().set('key', 'value', 'EX', 60).exec();
  await client.subscribe('channel');
  const nodes: Redis[] = client.isCluster ? client.nodes('master') : [client];
  const copy: Redis | Cluster = client.duplicate();
  copy.disconnect();
  await client.quit();
  return nodes.length;
}
use(new Redis());

const nodes: ClusterNode[] = [7000, 'localhost:7001', { host: 'localhost', port: 7002 }];
const role: NodeRole = 'all';
const options: ClusterOptions = { scaleReads: role, redisOptions: { password: 'secret' } };
use(new Cluster(nodes, options));

export { nodes, options, use };
