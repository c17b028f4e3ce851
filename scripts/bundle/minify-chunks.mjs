import { RolldownMagicString } from 'rolldown'
import { minifySync, parseSync } from 'rolldown/utils'

/** A line ends at the first suitable position after this many characters. */
const LINE_LENGTH = 400
/** In these syntax tree lists, it is safe to insert a line break before any item. */
const breakableLists = new Set(['body', 'cases', 'declarations', 'elements', 'properties'])

/**
 * Returns plugins that minify all chunks to keep the package small. Functions and classes keep their names. The chunks
 * in `traceable` also keep their statements and source maps, and get short lines, because Node prints the whole source
 * line for an uncaught error.
 */
export function minifyChunks({ traceable }) {
  const minify = (source, { name, fileName }) => {
    const isTraceable = traceable.includes(name)
    const { code, map, errors } = minifySync(fileName, source, {
      mangle: { keepNames: true, toplevel: true },
      compress: !isTraceable && { keepNames: { function: true, class: true } },
      sourcemap: isTraceable
    })
    if (errors.length > 0) throw new Error(`${fileName} cannot be minified: ${errors[0].message}`)
    return { code, map: map ?? { mappings: '' } }
  }
  const format = (source, { name, fileName }) => {
    const text = new RolldownMagicString(source)
    // V8 keeps each file's source in memory. A single non-Latin-1 character makes V8 use two bytes for every character
    // in the file.
    for (const { 0: units, index } of source.matchAll(/[\u0080-\uffff]+/g))
      text.overwrite(index, index + units.length, units.replaceAll(/[^]/g, escaped))
    if (!traceable.includes(name)) return { code: text.toString(), map: { mappings: '' } }
    for (const position of lineBreaks(parseSync(fileName, source).program)) text.appendLeft(position, '\n')
    return { code: text.toString(), map: text.generateMap({ hires: 'boundary' }).toString() }
  }
  const dropEmptyMaps = (_, files) => {
    for (const { type, name, fileName } of Object.values(files))
      if (type === 'chunk' && !traceable.includes(name)) delete files[`${fileName}.map`]
  }
  return [
    { name: 'minify-chunks', renderChunk: minify },
    { name: 'format-chunks', renderChunk: format, generateBundle: dropEmptyMaps }
  ]
}

const escaped = (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`

function lineBreaks(program) {
  const positions = [0]
  const visit = (node, isBreakable) => {
    if (typeof node?.type !== 'string' || node.end - positions.at(-1) < LINE_LENGTH) return
    if (isBreakable && node.start - positions.at(-1) >= LINE_LENGTH / 2) positions.push(node.start)
    for (const [key, value] of Object.entries(node)) {
      if (Array.isArray(value)) for (const item of value) visit(item, breakableLists.has(key))
      else visit(value, false)
    }
  }
  visit(program, false)
  return positions.slice(1)
}
