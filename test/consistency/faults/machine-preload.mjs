// This module is preloaded into each broker process. On SIGUSR2, it reads GREGOR_TEST_MACHINES/<broker>.json and
// simulates the faults listed there, for example {"syncsFail": true, "clockAheadMs": -60000}. See machine.ts.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import process from 'node:process'
import { isMainThread } from 'node:worker_threads'
import { ownBroker } from './own-broker.mjs'

let machine = { syncsFail: false, clockAheadMs: 0 }

if (ownBroker !== undefined && isMainThread) {
  process.on('SIGUSR2', () => {
    machine = JSON.parse(fs.readFileSync(`${process.env.GREGOR_TEST_MACHINES}/${ownBroker}.json`, 'utf8'))
  })
  failSyncs()
  moveClock()
}

/**
 * Makes syncs fail. As on Linux, written data stays in the page cache and only the sync fails. The metadata log is
 * unaffected, because LevelDB syncs in native code.
 */
function failSyncs() {
  const { open, fsync, fdatasync, write, writev } = fs
  /** The descriptors that were opened with O_DSYNC. Each write to such a descriptor is synced immediately. */
  const durable = new Set()
  const outcome = (syscall, error) =>
    machine.syncsFail
      ? Object.assign(new Error(`EIO: i/o error, ${syscall}`), { errno: -5, code: 'EIO', syscall })
      : error

  fs.open = (path, flags, mode, done) =>
    open(path, flags, mode, (error, descriptor) => {
      if (error === null && (flags & fs.constants.O_DSYNC) !== 0) durable.add(descriptor)
      else durable.delete(descriptor)
      done(error, descriptor)
    })
  fs.fsync = (descriptor, done) => fsync(descriptor, (error) => done(outcome('fsync', error)))
  fs.fdatasync = (descriptor, done) => fdatasync(descriptor, (error) => done(outcome('fdatasync', error)))
  const writing =
    (syscall, real) =>
    (...args) => {
      const done = args.pop()
      const [descriptor] = args
      real(...args, (error, ...rest) => done(durable.has(descriptor) ? outcome(syscall, error) : error, ...rest))
    }
  fs.write = writing('write', write)
  fs.writev = writing('writev', writev)
  syncBuiltinESMExports()
}

/** Shifts the wall clock. Monotonic clocks are unaffected. */
function moveClock() {
  const trueNow = Date.now
  const now = () => trueNow() + machine.clockAheadMs
  Date.now = now
  globalThis.Date = new Proxy(Date, {
    construct: (target, args, newTarget) => Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget)
  })
}
