import { describe, expect, test } from '@jest/globals'
import {
  afterTruncate,
  contentsOf,
  differenceOf,
  likenessOf
} from '../../../../src/connectors/postgres/follow/fingerprint.ts'
import type { LayoutColumn } from '../../../../src/connectors/postgres/follow/layouts.ts'
import type { Table } from '../../../../src/connectors/postgres/follow/table-list.ts'
import type { Relation } from '../../../../src/connectors/postgres/pgoutput.ts'
import type { PublishedTable } from '../../../../src/connectors/postgres/plan.ts'

const [INT, BIGINT, TEXT, VARCHAR] = [23, 20, 25, 1043]

const column = (number: number, name: string, more: Partial<LayoutColumn> = {}): LayoutColumn => ({
  number,
  name,
  typeOid: INT,
  typeModifier: -1,
  typeParts: [],
  isEnum: false,
  hasDefault: false,
  generation: null,
  isCaptured: true,
  ...more
})
const [id, n] = [column(1, 'id'), column(2, 'n')]
const part = (oid: number, more: Partial<Table> = {}) =>
  ({
    oid,
    name: `p${oid}`,
    file: oid,
    parent: 1,
    parentVersion: '7',
    filledColumns: [],
    emptiedBy: null,
    ...more
  }) as Table

function tableOf(columns = [id, n], own: Partial<Table> = {}, partitions: Table[] = [], key = ['id']): PublishedTable {
  const table = part(1, { schema: 'public', name: 't', parent: null, lastColumn: columns.at(-1)!.number, ...own })
  const layout = { columns, key, isKeyDeferrable: false, keyGuards: [5, 6] }
  return {
    ...table,
    topic: 't',
    layout,
    tree: [table, ...partitions],
    columns: null,
    membership: 'm',
    filtered: undefined
  }
}
const parent = (...partitions: Table[]) => tableOf([id, n], { isPartitioned: true, file: 0 }, partitions)
const guardedBy = (...keyGuards: number[]) => ({ ...tableOf(), layout: { ...tableOf().layout, keyGuards } })
const withColumn = (more: Partial<LayoutColumn>) => tableOf([id, column(2, 'n', more)])
const labeled = (...versions: string[]) => ({
  typeParts: versions.map((version, index) => ({ type: 9, oid: 10 + index, version, label: version }))
})
const withLabels = (...versions: string[]) => withColumn({ ...labeled(...versions), isEnum: true })

const kindOf = (before: PublishedTable, after: PublishedTable, empty: number[] = []) =>
  differenceOf({ ...before, contents: contentsOf(before) }, after, new Set(empty))?.kind

describe('a table', () => {
  test.each([
    ['is unchanged', tableOf(), undefined],
    ['is renamed', tableOf([id, n], { name: 'u' }), 'rows'],
    ['is published anew', { ...tableOf(), membership: 'other' }, 'rows'],
    ['has another key', tableOf([id, n], {}, [], ['n']), 'rows'],
    ['has the same key anew', guardedBy(7, 8), 'rows'],
    ['has a rebuilt index', guardedBy(6, 7), undefined],
    ['had another column for a while', tableOf([id, n], { lastColumn: 3 }), 'rows'],
    ['gains a column for the second time', tableOf([id, n, column(4, 'm')]), 'rows'],
    ['has another file', tableOf([id, n], { file: 5 }), 'file'],
    ['loses a column', tableOf([id]), 'rows'],
    ['has a renamed column', withColumn({ name: 'm' }), 'rows'],
    ['has a column of another type', withColumn({ typeOid: BIGINT }), 'rows'],
    ['has a column that was dropped and added again', withColumn({ number: 3 }), 'rows'],
    ['has a new default', withColumn({ hasDefault: true }), undefined],
    ['gains a nullable column', tableOf([id, n, column(3, 'm')]), 'columns'],
    ['gains a column whose schema has a default', tableOf([id, n, column(3, 'm', { hasDefault: true })]), 'rows'],
    ['gains a column with values', tableOf([id, n, column(3, 'm')], { filledColumns: ['m'] }), 'rows'],
    [
      'gains a generated column',
      tableOf([id, n, column(3, 'm', { generation: { isStored: false, tree: '' } })]),
      'rows'
    ],
    [
      'gains an excluded column',
      tableOf([id, n, column(3, 'm', { isCaptured: false })], { filledColumns: ['m'] }),
      undefined
    ]
  ])('that %s', (_, after, kind) => expect(kindOf(tableOf(), after)).toBe(kind))

  test('is read if an old column is included', () => {
    expect(kindOf(withColumn({ isCaptured: false }), tableOf())).toBe('rows')
  })

  test('is not read for a longer text', () => {
    expect(kindOf(withColumn({ typeOid: VARCHAR, typeModifier: 14 }), withColumn({ typeOid: TEXT }))).toBeUndefined()
  })

  test('is read for a renamed label, and for a new label only inside another type', () => {
    expect(kindOf(withLabels('1'), withLabels('2'))).toBe('rows')
    expect(kindOf(withLabels('1'), withLabels('1', '2'))).toBeUndefined()
    expect(kindOf(withColumn(labeled('1')), withColumn(labeled('1', '2')))).toBe('rows')
  })

  test('keeps only the file that the TRUNCATE made', () => {
    const truncated = tableOf([id, n], { file: 5, emptiedBy: 40 })
    const fileAfter = (txId: number) => afterTruncate(contentsOf(tableOf()), truncated, txId).parts[1]
    expect([fileAfter(40), fileAfter(39)]).toEqual([[5], [1]])
  })
})

describe('a partition', () => {
  const created = { wasCreatedAsPartition: true }
  test.each([
    ['is dropped', [], [], 'rows'],
    ['is attached again', [part(2, { parentVersion: '8' })], [], 'rows'],
    ['is truncated', [part(2, { file: 9 })], [], 'file'],
    ['is created', [part(2), part(3, created)], [], undefined],
    ['is created and truncated', [part(2), part(3, { ...created, file: 9 })], [], 'file'],
    ['is attached with rows', [part(2), part(3)], [], 'rows'],
    ['is attached empty', [part(2), part(3)], [3], undefined],
    [
      'is attached with its parent',
      [part(2), part(3, { isPartitioned: true }), part(4, { ...created, parent: 3 })],
      [],
      'rows'
    ]
  ])('that %s', (_, partitions, empty, kind) => {
    expect(kindOf(parent(part(2)), parent(...partitions), empty)).toBe(kind)
  })
})

test.each([
  ['t', ['id', 'n'], 'id', 'same'],
  ['t', ['id'], 'id', 'narrower'],
  ['u', ['id', 'n'], 'id', 'different'],
  ['t', ['n', 'id'], 'id', 'different'],
  ['t', ['id', 'n', 'm'], 'id', 'different'],
  ['t', ['id', 'n'], 'n', 'different']
])('a change of %s with the columns %j and the identity %s is %s', (name, names, identity, likeness) => {
  const columns = names.map((one) => ({ name: one, typeOid: INT, typeModifier: -1, isIdentity: one === identity }))
  const relation: Relation = { tag: 'relation', oid: 1, schema: 'public', name, hasFullIdentity: false, columns }
  expect(likenessOf(relation, tableOf())).toBe(likeness)
})
