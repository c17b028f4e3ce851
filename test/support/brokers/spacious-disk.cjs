// Preloaded into the brokers of test clusters. The balancer and the health engine judge a disk by how full it is, which
// depends on the host's other files. So the temporary directory's disk reports its real free space, but is always half
// full. Disks that a test mounts have another size, and are reported unchanged.
// A test can instead set the block counts of every disk in FIXED_DISK_BLOCKS.
// This file is CommonJS, because `--import` would start the thread pool before the broker can set its size.
'use strict'

const fs = require('node:fs')
const { syncBuiltinESMExports } = require('node:module')
const { tmpdir } = require('node:os')

const { blocks } = fs.statfsSync(tmpdir())
const { statfs } = fs.promises

fs.promises.statfs = async (path) => {
  if (process.env.FIXED_DISK_BLOCKS) return JSON.parse(process.env.FIXED_DISK_BLOCKS)
  const counts = await statfs(path)
  return counts.blocks === blocks ? Object.assign(counts, { blocks: 2 * counts.bavail, bfree: counts.bavail }) : counts
}
syncBuiltinESMExports()
