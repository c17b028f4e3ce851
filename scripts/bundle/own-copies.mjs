import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

const mark = '?command-line'

/**
 * Gives the command line its own copy of the few lines that read and print units. If it shared them with the commands, every
 * start would load all commands to read its options.
 */
export const ownCopies = {
  name: 'own-copies',
  resolveId(id, importer) {
    if (!importer?.includes('/packages/cli/dist/program/') || !/^\.\.\/format\/(?:span|units)\.js$/.test(id))
      return null
    return join(dirname(importer), id) + mark
  },
  load: (id) => (id.endsWith(mark) ? readFileSync(id.slice(0, -mark.length), 'utf8') : null)
}
