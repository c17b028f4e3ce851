import { AsyncLocalStorage } from 'node:async_hooks'
import { setImmediate as turn } from 'node:timers/promises'
import vm from 'node:vm'
import { TestEnvironment } from 'jest-environment-node'
import { reuseCompiledModules } from './compiled-modules.mjs'

reuseCompiledModules()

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

// Jest's own global object is a Proxy behind the interceptors of `vm`, so V8 cannot optimize any use of a global such
// as `Math` or `Buffer`. Jest has no option for an ordinary global object, so this file replaces `vm.createContext`,
// which Jest calls.
const { createContext } = vm
const createOrdinaryContext = () => createContext(vm.constants.DONT_CONTEXTIFY)

/** Keeps one test file from slowing down later files in the same process. */
export default class extends TestEnvironment {
  #path

  constructor(config, context) {
    vm.createContext = createOrdinaryContext
    super(config, context)
    vm.createContext = createContext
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
