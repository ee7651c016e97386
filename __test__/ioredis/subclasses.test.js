'use strict';

// Frameworks such as NestJS extend the client, with their own constructor arguments and members.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { Redis } = require('../..');
const { compareAll } = require('../support/side-by-side');

/** Creates an instance of a subclass whose constructor takes a configuration service. */
function createService(context) {
  class Service extends context.Redis {
    core = 'core';
    isHelper = true;
    commandFlags = -1;
    echoed;

    constructor(config) {
      super(config.get('redis'));
      this.defineCommand('echoed', { lua: 'return ARGV[1]', numberOfKeys: 0 });
    }

    retry() {
      return 'retry';
    }

    get deadline() {
      return 'deadline';
    }

    withOptions() {
      throw new Error('only the application may call this');
    }
  }
  const { host, port } = context.server;
  return context.keep(new Service(new Map([['redis', { host, port }]])));
}

describe('a subclass', () => {
  compareAll({
    'has duplicates of the base class': (_, context) => {
      const service = createService(context);
      const duplicate = context.keep(service.duplicate());
      context.note(duplicate instanceof context.Redis, duplicate instanceof service.constructor);
      return duplicate.ping();
    },
    'can monitor': async (_, context) => context.keep(await createService(context).monitor()).mode,
    'keeps its members, and its commands work': async (_, context) => {
      const service = createService(context);
      context.note(service.retry(), service.deadline, service.core, await service.echoed('first'));
      await service.script('FLUSH');
      context.note(await service.echoed('again'), await service.multi().set('k', 'v').exec());
      return [await service.pipeline().get('k').get('k').exec(), await service.blpop('none', 0.01)];
    },
    'can have scripts with ordinary names': (_, context) => {
      const client = context.create();
      const names = ['retry', 'deadline', 'core', 'ref'];
      for (const name of names) client.defineCommand(name, { lua: `return '${name}'`, numberOfKeys: 0 });
      return Promise.all(names.map((name) => client[name]()));
    }
  });

  it('inherits no undocumented property with an ordinary name', () => {
    const names = Object.getOwnPropertyNames(new Redis({ lazyConnect: true }));
    assert.deepEqual(
      names.filter((name) => !name.startsWith('_')),
      ['options', 'status']
    );
  });
});

describe('a service that forwards the methods of each class in the chain, as that of Midway does', () => {
  compareAll({
    'has the commands': async (client, context) => {
      const service = {};
      for (let Class = context.Redis; Class.prototype; Class = Object.getPrototypeOf(Class))
        for (const name of Object.getOwnPropertyNames(Class.prototype))
          service[name] = (...args) => client[name](...args);

      return [
        await service.set('k', 'v'),
        await service.getBuffer('k'),
        await service.multi().get('k').exec()
      ];
    }
  });
});
