import { readFileSync } from 'node:fs'

const mark = '?command-line'

/**
 * Gives the command line its own copy of the few lines that read and print units. If it shared them with the commands, every
 * start would load all commands to read its options.
 */
export const ownCopies = {
  name: 'own-copies',
  async resolveId(id, importer) {
    if (!importer?.includes('/packages/apps/cli/dist/program/') || !/^@gregor\/admin\/format\/(?:span|units)$/.test(id))
      return null
    return (await this.resolve(id, importer)).id + mark
  },
  load: (id) => (id.endsWith(mark) ? readFileSync(id.slice(0, -mark.length), 'utf8') : null)
}
