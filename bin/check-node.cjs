// Runs before anything else, also on old versions of Node: it must not use new syntax.
'use strict'

/** The first minor version of a major one that has all that Gregor uses; later majors have it from the start. As in `engines`. */
const firstMinors = { 20: 19, 22: 12 }
const firstFullMajor = 23

/** Ends the process with a message if Gregor cannot run on this version of Node. */
exports.checkNode = function checkNode() {
  const version = process.versions.node
  const parts = version.split('.').map(Number)
  if (parts[0] >= firstFullMajor || parts[1] >= firstMinors[parts[0]]) return
  console.error('Gregor needs Node 20 from 20.19, Node 22 from 22.12, or a newer one. This is Node ' + version + '.')
  process.exit(1)
}
