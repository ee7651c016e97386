'use strict';

const { dump } = require('./dump');

/**
 * Reduces an error to a comparable form: the code of an error reply, or else the message. V8 may reword a
 * TypeError.
 */
function kindOf(err) {
  if (!(err instanceof Error)) return `thrown ${err}`;
  if (err.name === 'ReplyError') return `ReplyError: ${/^[A-Z]{3,}\b/.exec(err.message)?.[0]}`;
  return err instanceof TypeError ? err.name : err.message;
}

async function observe(helpers, [name, ...args]) {
  let returned;
  try {
    returned = helpers[name](...args);
  } catch (err) {
    return { threw: kindOf(err) };
  }
  if (!(returned instanceof Promise)) return { returned };
  return returned.then(
    (resolved) => ({ resolved }),
    (err) => ({ rejected: kindOf(err) })
  );
}

/**
 * Returns the observable effects of some calls: their results, the logged errors and the stored data.
 * @param {{ helpers: any, logger: any, db: any }} side
 * @param {{ seed?: any[][], calls: any[][] }} testCase
 */
async function outcomeOf({ helpers, logger, db }, { seed = [], calls }) {
  await db.command('FLUSHALL');
  for (const command of seed) await db.command(...command);
  logger.clear();
  const results = [];
  for (const call of calls) results.push(await observe(helpers, call));
  return { results, errorLines: logger.lines.error.length, state: await dump(db) };
}

module.exports = { outcomeOf };
