import { compilePattern, err, ok, type Result } from '@gregor/base'
import { type Json, parseDecimal } from '@gregor/data'
import type { KafkaRecord } from '@gregor/protocol'
import { valueTest } from '../filter/compare.ts'
import {
  type Comparison,
  comparisonsIn,
  type Condition,
  type FieldPath,
  type Filter,
  type Operand
} from '../filter/condition.ts'
import { parseFilter } from '../filter/parse.ts'
import { containsText, containsWords, fitsUnescaped, fold } from '../filter/text.ts'
import { comparesTime, isZone, timeOf } from '../filter/times.ts'
import { isJavaFormat } from '../formats/java.ts'
import { keyBytes } from '../formats/key-bytes.ts'
import type { Coverage, ReadAs } from '../responses.ts'
import type { Decode } from './decode.ts'
import { type SearchedDatum, SearchedRecord } from './searched-record.ts'

/**
 * If the record does not match, notes in `coverage` which of the filter's fields it has, and whether it was decoded.
 */
export type Matches = (record: KafkaRecord, partition: number, coverage: Coverage) => boolean

type Test = (record: SearchedRecord) => boolean

/** Filters never execute code, and patterns run in linear time. */
export function compileFilter(filter: Filter, decode: Decode, keyAs: ReadAs = 'auto'): Result<Matches, string> {
  const { search, scope, key, zone = 'UTC' } = filter
  const tests = key === undefined ? [] : [keyTest(key, keyAs)]
  const { condition } = parseFilter(search)
  const fields = comparisonsIn(condition).map(({ path }) => ({ name: path.text, isIn: presenceTest(path) }))
  if (comparisonsIn(condition).some(comparesTime) && !isZone(zone))
    return err(`The broker does not know the time zone ${zone}. Add a zone to the time, as in 2026-03-01T14:05Z.`)
  if (search.trim() !== '') {
    const test = condition.kind === 'pattern' ? patternTest(condition.source, condition.flags) : testOf(condition, zone)
    if (typeof test === 'string')
      return err(`The pattern is invalid: ${test}. Put it in quotes to search for the literal text.`)
    tests.push(test)
  }
  return ok((record, partition, coverage) => {
    const searched = new SearchedRecord(record, partition, { scope, decode })
    if (tests.every((test) => test(searched))) return true
    for (const { name, isIn } of fields)
      if (!coverage.fields.includes(name) && isIn(searched)) coverage.fields.push(name)
    searched.addDoubtsTo(coverage)
    return false
  })
}

/** A string that was decoded with a schema is represented as JSON, so its text includes the surrounding quotes. */
function keyTest(key: string, readAs: ReadAs): Test {
  const encodings = keyBytes(key, readAs) ?? []
  const quoted = JSON.stringify(key)
  return ({ key: { decoded, text } }) => {
    if (decoded.format === 'null') return false
    if (text === key || (decoded.format !== 'text' && text === quoted)) return true
    return decoded.format !== 'text' && encodings.some((bytes) => bytes.equals(decoded.data))
  }
}

function patternTest(source: string, flags: string): Test | string {
  // Compile the pattern on its own first, so that an error quotes only what the user typed.
  const alone = compilePattern(source)
  const pattern = typeof alone === 'string' ? alone : compilePattern(`(?s${flags}).*(?:${source.normalize()}).*`)
  if (typeof pattern === 'string') return pattern
  // A path such as `/c++/` looks like a pattern, so also match it as literal text.
  const literal = `/${source}/${flags}`
  const fits = (text: string): boolean =>
    fitsUnescaped(text, (form) => form.includes(literal) || pattern(form.normalize()))
  return (record) => record.some(({ text }) => fits(text), fits)
}

function testOf(condition: Condition, zone: string): Test {
  switch (condition.kind) {
    case 'text':
      return textTest(condition.text)
    case 'literal':
      return literalTest(condition.text)
    case 'comparison':
      return comparisonTest(condition, zone)
    case 'not': {
      const test = testOf(condition.part, zone)
      return (record) => !test(record)
    }
    case 'pattern':
      throw new TypeError('a pattern cannot be combined with other conditions')
    default: {
      const tests = condition.parts.map((part) => testOf(part, zone))
      if (condition.kind === 'or') return (record) => tests.some((test) => test(record))
      return (record) => tests.every((test) => test(record))
    }
  }
}

function textTest(search: string): Test {
  const contains = containsText(search)
  const bytes = /^(?:[\da-f]{2} ?)+$/i.test(search) ? Buffer.from(search.replaceAll(' ', ''), 'hex') : undefined
  // The search `42` must not find the Long 66, whose last byte is 0x42.
  const searchesNumbers = /[a-f ]|^00/i.test(search)
  const hasBytes = ({ decoded: { format, data } }: SearchedDatum): boolean =>
    bytes !== undefined && (format === 'hex' || (searchesNumbers && isJavaFormat(format))) && data.includes(bytes)
  // Data that was guessed to be a number may really be a short text with control characters.
  const hasRawText = ({ decoded: { format, data, isGuess } }: SearchedDatum): boolean =>
    isGuess === true && isJavaFormat(format) && search.length >= 3 && contains(data.toString())
  const fits = (datum: SearchedDatum): boolean => contains(datum.text) || hasBytes(datum) || hasRawText(datum)
  return (record) => record.some(fits, contains)
}

function literalTest(text: string): Test {
  const contains = containsWords(text)
  return (record) => record.some((datum) => contains(datum.text), contains)
}

/**
 * Returns a function that finds the values of a field. Most records can be ruled out without parsing, because their
 * text contains none of the `needles`. If no needles are given, the field name is used instead.
 */
function fieldReader({ names, depth }: FieldPath, needles?: readonly string[]): (record: SearchedRecord) => Json[] {
  function readerOf(spelled: readonly string[]) {
    const folded = spelled.map(fold)
    const clues = (needles ?? [spelled.findLast((name) => !/^\d+$/.test(name)) ?? '']).map(containsText)
    const isCandidate = (text: string): boolean => clues.some((contains) => contains(text))
    return (record: SearchedRecord) => record.valuesAt(folded, depth, isCandidate)
  }
  const readAsTyped = readerOf(names)
  // The field `order_id` of a .proto file is named `orderId` in Protobuf's JSON form.
  const joined = names.map((name) => name.replaceAll(/(?<=[^_])_(?=[^_])/g, ''))
  if (joined.join() === names.join()) return readAsTyped
  const readJoined = readerOf(joined)
  return (record) => {
    const values = readAsTyped(record)
    return values.length > 0 ? values : readJoined(record)
  }
}

function presenceTest(path: FieldPath): Test {
  const valuesIn = fieldReader(path)
  return (record) => valuesIn(record).length > 0
}

function comparisonTest({ path, operator, operands }: Comparison, zone: string): Test {
  const tests = operands.map((operand) => valueTest(operator, operand, zone))
  const needles = operator === '=' ? operands.map(needleOf) : ['']
  const valuesIn = fieldReader(path, needles.includes('') ? undefined : needles)
  return (record) => {
    const values = valuesIn(record)
    return values.length > 0 && values.some((value) => tests.some((test) => test(value))) !== (operator === '!=')
  }
}

/** Returns text that a record must contain if one of its fields equals the operand. The text may be empty. */
function needleOf({ text, isQuoted, json }: Operand): string {
  if (isQuoted) return text
  if (json !== undefined || timeOf(text) !== undefined) return ''
  // A number can be written with an exponent, which moves its decimal point.
  return parseDecimal(text) === undefined ? text.split('*')[0]! : ''
}
