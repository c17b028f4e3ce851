import { AsyncLocalStorage } from 'node:async_hooks'
import { setImmediate as turn } from 'node:timers/promises'
import { TestEnvironment } from 'jest-environment-node'

/** An upper bound on the number of event-loop iterations that a shutdown needs. */
const turnsMax = 1000

/** The AsyncLocalStorage instances that were used since the previous test file. */
const used = new Set()
// oxlint-disable-next-line typescript/unbound-method -- it is called with its object
const { run } = AsyncLocalStorage.prototype
AsyncLocalStorage.prototype.run = function (...given) {
  used.add(this)
  return run.apply(this, given)
}

/** Keeps one test file from slowing down later files in the same process. */
export default class extends TestEnvironment {
  #path

  constructor(config, context) {
    super(config, context)
    this.#path = context.testPath
  }

  async teardown() {
    await super.teardown()
    // Jest creates an AsyncLocalStorage per file and leaves it enabled. On Node 20 and 22, each enabled instance slows
    // down the creation of every promise.
    for (const storage of used) storage.disable()
    used.clear()
    for (let count = 0; process.getActiveResourcesInfo().includes('Immediate'); count++) {
      if (count === turnsMax) throw new Error(`${this.#path} has ended, but something in it keeps running`)
      await turn()
    }
  }
}
