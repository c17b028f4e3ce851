import { expect, test } from '@jest/globals'
import { RecordError } from '@gregor/data'
import { configOf } from '../../../../src/config/index.ts'
import { settingsOf } from '../../../../src/connectors/database/config/settings.ts'
import { newColumns } from '../../../../src/connectors/database/rows/new-columns.ts'

function columnsFor(engine: string, field: string): string[] {
  const { config } = configOf({
    'connector.class': 'database-sink',
    'connection.url': `jdbc:${engine}://db/shop`,
    'auto.create': 'true'
  })
  const table = { schema: undefined, table: 'boxes' }
  const shape = {
    fields: [{ name: field, schema: null }],
    keyCount: 0,
    positions: [0],
    isEnvelope: false,
    isKeyless: false,
    isRow: true,
    topic: 'boxes',
    omitted: []
  }
  return newColumns(
    settingsOf(config, 'gregor'),
    { name: table, columns: [], uniqueKeys: [] },
    [{ shape, values: [1] }],
    () => [0]
  ).map(({ name }) => name)
}

test('a field with the name of a system column is a bad record only for Postgres', () => {
  expect(() => columnsFor('postgresql', 'xmin')).toThrow(RecordError)
  expect(columnsFor('postgresql', 'XMIN')).toEqual(['XMIN'])
  expect(columnsFor('mysql', 'xmin')).toEqual(['xmin'])
})
