import { RolldownMagicString } from 'rolldown'
import { assignedNames } from './assigned-names.mjs'

const chunkImport = /^const ([\w$]+) = require\("\.\/[^"]+"\);$/gm
const exportGetter =
  /^Object\.defineProperty\(exports, "([\w$]+)", \{\s+enumerable: true,\s+get: function \(\) \{\s+return ([\w$]+);\s+\}\s+\}\);$/gm
const constDeclaration = /^const ([\w$]+)/gm

/**
 * A plugin that makes each chunk read its imports from other chunks once, when it loads. By default, rolldown calls a
 * getter on every use of an import. V8 stores an object with hundreds of getters as a hash table, so even optimized
 * code has to look up and call the getter each time (ADR 0007).
 *
 * The build fails if an import could change after it has been read.
 */
export const constantImports = {
  name: 'constant-imports',
  renderChunk(source, chunk, _options, { chunks }) {
    rejectCycles(chunk.fileName, chunks)
    const text = new RolldownMagicString(source)
    assignExports(text, source, chunk.fileName)
    for (const statement of source.matchAll(chunkImport)) readOnce(text, source, statement)
    return { code: text.toString(), map: text.generateMap({ hires: 'boundary' }).toString() }
  }
}

/** In a cycle, one of the chunks would read its imports before the other one has exported them. */
function rejectCycles(fileName, chunks) {
  const imported = new Set(chunks[fileName].imports)
  for (const name of imported) for (const next of chunks[name]?.imports ?? []) imported.add(next)
  if (imported.has(fileName))
    throw new Error(`${fileName} imports itself through other chunks: change the groups in scripts/bundle/groups.mjs`)
}

function assignExports(text, source, fileName) {
  const constants = new Set(Array.from(source.matchAll(constDeclaration), (match) => match[1]))
  let assigned
  for (const { 0: getter, 1: exported, 2: local, index } of source.matchAll(exportGetter)) {
    // Rolldown uses `var` for classes and its own helpers, so the declaration does not show whether an export changes.
    if (!constants.has(local) && (assigned ??= assignedNames(source)).has(local))
      throw new Error(
        `${fileName} exports ${local} and assigns to a variable with that name. ` +
          'Export a constant or a function instead, or rename the variable if it is a different one.'
      )
    text.overwrite(index, index + getter.length, `exports.${exported} = ${local};`)
  }
}

/** Replaces each `chunk.name` with a constant that is declared right after the chunk's `require` statement. */
function readOnce(text, source, { 0: statement, 1: chunk, index }) {
  const constantFor = (name) => `${chunk}$$${name}`
  const names = new Set()
  const uses = new RegExp(String.raw`(?<![\w$])${chunk.replaceAll('$', '\\$')}\.([\w$]+)`, 'g')
  for (const { 0: use, 1: name, index: position } of source.matchAll(uses)) {
    names.add(name)
    text.overwrite(position, position + use.length, constantFor(name))
  }
  const bindings = Array.from(names, (name) => `${name}: ${constantFor(name)}`)
  text.appendLeft(index + statement.length, ` const { ${bindings.join(', ')} } = ${chunk};`)
}
