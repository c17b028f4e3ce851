// This file runs first, even on old versions of Node, so it must not use new syntax.
'use strict'

/**
 * Exits with a message if Gregor cannot run on this version of Node. The default matches `engines`: Node 21, and Node
 * 22 before 22.9, lack functions that 20.19 has.
 */
exports.checkNode = function checkNode(firstMinorOf22 = 9) {
  const version = process.versions.node
  const [major, minor] = version.split('.').map(Number)
  if (major > 22 || (major === 22 && minor >= firstMinorOf22) || (major === 20 && minor >= 19)) return
  console.error(
    `Gregor needs Node 20.19 or a later 20.x, or Node 22.${firstMinorOf22} or newer. This is Node ${version}.`
  )
  process.exit(1)
}
