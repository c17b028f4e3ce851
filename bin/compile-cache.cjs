'use strict'

const { accessSync, constants, existsSync, mkdirSync } = require('node:fs')
const nodeModule = require('node:module')
const { homedir } = require('node:os')
const path = require('node:path')

/**
 * By this time a process has compiled the code for serving requests. It saves the cache then, in case it is killed
 * later.
 */
const flushMs = 10_000

/**
 * Node 20 has no built-in compile cache. The cache of later versions is written before the code runs, so it lacks most
 * functions. script-cache.cjs depends on the layout of V8's cached data, so it is used only where it is tested.
 */
const scriptCacheMajors = [20, 26]

/**
 * Caches compiled code for the next start. The directory is private to this user, because anyone who can write to it
 * controls the code that runs here. An unwritable directory is harmless. Node's NODE_COMPILE_CACHE selects another
 * directory, and NODE_DISABLE_COMPILE_CACHE=1 disables the cache.
 */
exports.keepCompiledCode = function keepCompiledCode() {
  const folder = process.env.NODE_COMPILE_CACHE || cacheFolder()
  if (folder === undefined || process.env.NODE_DISABLE_COMPILE_CACHE) return
  // script-cache.cjs does not support source maps.
  if (scriptCacheMajors.includes(Number.parseInt(process.versions.node, 10)) && !process.sourceMapsEnabled)
    return keepScripts(folder)
  nodeModule.enableCompileCache?.(folder)
  setTimeout(() => nodeModule.flushCompileCache?.(), flushMs).unref()
}

function keepScripts(folder) {
  // Brokers and commands load some of the same files, but run different functions in them.
  const flush = require('./script-cache.cjs').cacheScripts(folder, process.argv[2] === 'server' ? 'broker' : 'command')
  setTimeout(flush, flushMs).unref()
  // A process that failed early has compiled little of the code that the next start needs.
  process.on('exit', (code) => code === 0 && flush())
}

/** Returns an existing, writable directory. Node 24 retries forever if it cannot create one (for example, in /proc). */
function cacheFolder() {
  try {
    let folder = process.env.XDG_CACHE_HOME || path.join(homedir(), '.cache')
    if (!path.isAbsolute(folder)) return undefined
    for (const name of ['.', 'gregor', 'compiled']) {
      folder = path.join(folder, name)
      if (!existsSync(folder)) mkdirSync(folder, { mode: 0o700 })
    }
    accessSync(folder, constants.W_OK)
    return folder
  } catch {
    // The file system is read-only, or this is a container user without a name or a home directory.
    return undefined
  }
}
