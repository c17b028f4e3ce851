import { isJsonArray, isJsonObject, JsonNumber, parseJson } from '@gregor/data'
import type { Line, TextOptions } from '@gregor/data/text'
import { CutFile, type FileReader, type FileRow, UnreadableFile } from './reader.ts'
import { explained, linesFrom, textReader, withCutEnd } from './text.ts'

/** Each line that is not blank is one value without a schema. */
export const jsonLinesReader = (options: TextOptions): FileReader =>
  textReader(async function* (file, from) {
    for await (const lines of linesFrom(file, from, options)) {
      const filled = lines.filter(({ text, problem }) => problem !== undefined || text.trim() !== '')
      if (filled.length === 0 || !mayBeCut(filled.at(-1)!)) yield filled.map(rowOf)
      else if (!file.mayGrow) yield withCutEnd(filled.map(rowOf))
      else {
        yield filled.slice(0, -1).map(rowOf)
        throw new CutFile('its last line has no line break')
      }
    }
  })

/** Every JSON value but a number shows where it ends. */
function mayBeCut({ hasBreak, text, problem }: Line): boolean {
  if (hasBreak) return false
  const json = parseJson(text)
  return problem !== undefined || !json.ok || typeof json.value === 'number' || json.value instanceof JsonNumber
}

function rowOf({ line, text, bytes, problem, next }: Line): FileRow {
  if (problem !== undefined) return { line, next, bytes, problem: explained(problem) }
  const json = parseJson(text)
  // Many programs save a table as one array of objects, which would become a single record.
  if (
    json.ok &&
    line === 1 &&
    isJsonArray(json.value) &&
    json.value.length > 0 &&
    json.value.every((item) => isJsonObject(item))
  )
    throw new UnreadableFile("it is a JSON array of objects; write one value per line, for example with `jq -c '.[]'`")
  if (json.ok) return { line, next, schema: null, value: json.value }
  // Reject an indented JSON document, because some of its lines are valid JSON on their own and would become records.
  if (line === 1 && /^\s*(?:\[\s*\{?|\{)\s*$/.test(text))
    throw new UnreadableFile(
      "it is a JSON document with several lines; write one value per line, for example with `jq -c '.[]'`"
    )
  return { line, next, bytes, problem: `line ${line} is not JSON: ${json.error}` }
}
