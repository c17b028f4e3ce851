// oxlint-disable no-underscore-dangle -- on Node 20, Module._extensions is the only hook for how a file is loaded
'use strict'

const { isAscii } = require('node:buffer')
const { closeSync, fstatSync, mkdirSync, openSync, readSync, renameSync, writeFileSync } = require('node:fs')
const nodeModule = require('node:module')
const path = require('node:path')
const { cachedDataVersionTag } = require('node:v8')
const vm = require('node:vm')
const { crc32 } = require('node:zlib')

/** The directory of the bundles, a few files that contain nearly all of the code. */
const merged = path.join(__dirname, '..', 'dist')

/**
 * Caches the compiled code of the bundles in `folder`, separately for each `role`. Returns a function that writes the
 * entries that are not cached yet, with all functions that have been compiled by then.
 */
exports.cacheScripts = function cacheScripts(folder, role) {
  // V8 detects changed flags, but not every difference between two versions of Node (nodejs/node#62781).
  const name = [process.version, process.arch, cachedDataVersionTag().toString(16), role].join('-')
  const ofThisNode = path.join(folder, name)
  const unkept = []
  nodeModule._extensions['.cjs'] = (loading, file) => {
    if (path.dirname(file) !== merged) return nodeModule._extensions['.js'](loading, file)
    const kept = path.join(ofThisNode, path.basename(file))
    const source = readShared(file, ...nodeModule.wrapper)
    const origin = originOf(source, file)
    const text = source.toString(isAscii(source) ? 'latin1' : 'utf8')
    const cachedData = read(kept, origin)
    const script = new vm.Script(text, { filename: file, cachedData })
    if (cachedData === undefined || script.cachedDataRejected) unkept.push({ kept, origin, script })
    const load = script.runInThisContext()
    return load.call(loading.exports, loading.exports, nodeModule.createRequire(file), loading, file, merged)
  }
  // Node would also try an enumerable extension when it resolves `require('./name')`.
  Object.defineProperty(nodeModule._extensions, '.cjs', { enumerable: false })
  return () => {
    for (const { kept, origin, script } of unkept.splice(0)) write(kept, origin, script.createCachedData())
  }
}

/** Large enough for the files that a broker loads at startup. */
const sharedBytesMin = 2 * 1024 * 1024
let shared

/**
 * Reads a file into a shared buffer, between an ASCII prefix and suffix. The next call overwrites the result. A separate
 * buffer for each file would keep about 6 MB in memory until the first full garbage collection.
 */
function readShared(file, prefix = '', suffix = '') {
  const descriptor = openSync(file, 'r')
  try {
    const { size } = fstatSync(descriptor)
    const needed = prefix.length + size + suffix.length
    let buffer = shared?.deref()
    if (buffer === undefined || buffer.length < needed) {
      buffer = Buffer.allocUnsafeSlow(Math.max(needed, sharedBytesMin))
      shared = new WeakRef(buffer)
    }
    const end = buffer.write(prefix) + size
    for (let at = prefix.length; at < end;) {
      const count = readSync(descriptor, buffer, at, end - at)
      if (count === 0) throw new Error(`${file} was truncated while it was being read`)
      at += count
    }
    return buffer.subarray(0, end + buffer.write(suffix, end))
  } finally {
    closeSync(descriptor)
  }
}

/**
 * Covers what V8 does not check: it compares only the source's length, and stack traces show the path at compile time.
 */
function originOf(source, file) {
  return Buffer.concat([checksumOf(source), checksumOf(file)])
}

function checksumOf(content) {
  const checksum = Buffer.alloc(8)
  checksum.writeUInt32LE(crc32(content))
  return checksum
}

/** The header has three checksums: of the source, of its path and of the compiled code. */
const headerBytes = 24
/** The position of the flags checksum in the cached data of Node 20 and Node 26. */
const flags = { start: 12, end: 16 }

/**
 * The cache directory is chosen by the V8 flags at startup, but V8 compares the current flags. A broker changes
 * flags that do not affect bytecode (heap-growth.ts, avoid-node-abort.ts, optimize-early.ts), so the flags checksum is
 * patched.
 */
function read(kept, origin) {
  try {
    const bytes = readShared(kept)
    const data = bytes.subarray(headerBytes)
    // Corrupt code could crash the process on every start.
    if (!bytes.subarray(0, headerBytes).equals(Buffer.concat([origin, checksumOf(data)]))) return undefined
    data.set(new vm.Script('').createCachedData().subarray(flags.start, flags.end), flags.start)
    return data
  } catch {
    return undefined
  }
}

/** Writes atomically, because other processes may read or write the same file. */
function write(kept, origin, data) {
  const part = `${kept}.${process.pid}`
  try {
    mkdirSync(path.dirname(kept), { recursive: true, mode: 0o700 })
    writeFileSync(part, Buffer.concat([origin, checksumOf(data), data]))
    renameSync(part, kept)
  } catch {
    // The disk is full or not writable, so the next start compiles again.
  }
}
