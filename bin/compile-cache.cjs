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
 * Caches compiled code for the next start. The directory is private to this user, because anyone who can write to it
 * controls the code that runs here. An unwritable directory is harmless. Node's NODE_COMPILE_CACHE selects another
 * directory, and NODE_DISABLE_COMPILE_CACHE=1 disables the cache.
 */
exports.keepCompiledCode = function keepCompiledCode() {
  const folder = process.env.NODE_COMPILE_CACHE || cacheFolder()
  if (folder === undefined) return
  if (nodeModule.enableCompileCache === undefined) return keepScripts(folder)
  nodeModule.enableCompileCache(folder)
  setTimeout(() => nodeModule.flushCompileCache?.(), flushMs).unref()
}

/** Node 20 has no built-in compile cache. Our replacement does not support source maps. */
function keepScripts(folder) {
  if (process.env.NODE_DISABLE_COMPILE_CACHE || process.sourceMapsEnabled) return
  const flush = require('./script-cache.cjs').cacheScripts(folder)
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
