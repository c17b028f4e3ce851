import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { avro, directions, record, runs, verdictOf } from '../support.ts'
import { avscType, samples } from './arbitrary.ts'

const id = { name: 'id', type: 'int' }
const note = { name: 'note', type: 'string' }
const holding = (type: unknown) => record([{ name: 'a', type }])
const states = (symbols: string, more = {}) => ({ type: 'enum', name: 'State', symbols: symbols.split(''), ...more })
const list = (type: string) =>
  record([
    { name: 'next', type: ['null', 'Order'] },
    { name: 'a', type }
  ])

describe('Avro compatibility', () => {
  test.each<[string, string, object, object]>([
    ['add a field with a default', 'yes / yes', record([id]), record([id, { ...note, default: '' }])],
    ['add a field without a default', 'no / yes', record([id]), record([id, note])],
    ['remove a field with a default', 'yes / yes', record([id, { ...note, default: '' }]), record([id])],
    ['remove a field without a default', 'yes / no', record([id, note]), record([id])],
    ['rename a field with an alias', 'yes / no', record([id]), record([{ ...id, name: 'key', aliases: ['id'] }])],
    ['rename a field without an alias', 'no / no', record([id]), record([{ ...id, name: 'key' }])],
    ['change int to long', 'yes / no', holding('int'), holding('long')],
    ['change long to double', 'yes / no', holding('long'), holding('double')],
    ['change string to bytes', 'yes / yes', holding('string'), holding('bytes')],
    ['widen a type to a union', 'yes / no', holding('int'), holding(['null', 'int'])],
    ['add a symbol', 'yes / no', states('AB'), states('ABC')],
    ['add a symbol to an enum with a default', 'yes / yes', states('AB', { default: 'A' }), states('ABC')],
    ['remove a symbol', 'no / yes', states('AB'), states('A')],
    ['remove a symbol and add a default', 'yes / yes', states('AB'), states('A', { default: 'A' })],
    ['rename a type', 'no / no', record([]), record([], { name: 'Sale' })],
    ['rename a type with an alias', 'yes / no', record([]), record([], { name: 'Sale', aliases: ['Order'] })],
    ['change the namespace', 'yes / yes', record([]), record([], { namespace: 'shop' })],
    ['change doc and order', 'yes / yes', record([id, note]), record([note, { ...id, order: 'ignore' }], { doc: 'd' })],
    ['add a logical type', 'yes / yes', holding('int'), holding({ type: 'int', logicalType: 'date' })],
    [
      'change the size of a fixed type',
      'no / no',
      { type: 'fixed', name: 'F', size: 1 },
      { type: 'fixed', name: 'F', size: 2 }
    ],
    ['widen the item type', 'yes / no', { type: 'array', items: 'int' }, { type: 'array', items: 'long' }],
    ['widen a recursive type', 'yes / no', list('int'), list('long')]
  ])('for the change "%s", backward / forward compatibility is %s', (_, expected, old, candidate) => {
    expect(directions(avro(old), avro(candidate))).toBe(expected)
  })

  test('detects a change in a referenced schema', () => {
    expect(directions(avro(['State'], { State: states('A') }), avro(['State'], { State: states('AB') }))).toBe(
      'yes / no'
    )
  })

  test('reports every incompatibility and suggests a fix for each', () => {
    expect(verdictOf(avro(record([id])), avro(record([{ ...id, type: 'string' }, note]))).messages).toEqual([
      expect.stringMatching(/^At Order.id, version 1 writes int, which the new schema cannot read as string. Keep/),
      expect.stringMatching(/^The field Order.note has no default in the new schema.* Give it a default/)
    ])
  })

  test('avsc can read the data whenever the schemas are reported to be compatible', () => {
    const all = fc
      .sample(samples(), runs(40))
      .map(({ schema, value }) => ({ source: avro(JSON.stringify(schema)), type: avscType(schema), value }))
    let compatible = 0
    for (const writer of all) {
      const bytes = writer.type.toBuffer(writer.type.fromString(JSON.stringify(writer.value)))
      for (const { type } of all.filter((reader) => verdictOf(writer.source, reader.source).compatible)) {
        expect(type.isValid(type.fromBuffer(bytes, type.createResolver(writer.type)))).toBe(true)
        compatible++
      }
    }
    expect(compatible).toBeGreaterThan(2 * all.length)
  })
})
