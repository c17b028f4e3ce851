import { describe, expect, test } from '@jest/globals'
import { configOf } from '../../src/config/index.ts'
import type { OffsetFields } from '../../src/kit/index.ts'

const progress = { state: 'reading', size: 9, modifiedMs: 1, byte: 4, line: 1 }

describe.each<[string, OffsetFields, OffsetFields, OffsetFields[]]>([
  ['FileStreamSource', { filename: 'a' }, { position: 4 }, [{}, { position: -1 }, { position: 1.5 }]],
  [
    'file-source',
    { file: 'a' },
    progress,
    [
      { byte: 4 },
      ...[{ state: 'new' }, { byte: 'x' }, { byte: -1 }, { byte: null }].map((change) => ({ ...progress, ...change }))
    ]
  ],
  [
    'postgres-source',
    { server: 'shop' },
    { lsn: 5 },
    [
      {},
      { lsn: '0/5' },
      { lsn: -1 },
      { lsn: 5, messageType: 'INSERT' },
      { lsn: 5, messageType: 'INSERT', txId: 1, lsn_events_processed: 'x' }
    ]
  ]
])('the offset check of %s', (name, partition, offset, malformed) => {
  const { plugin, config } = configOf({ 'connector.class': name, 'topic.prefix': 'shop' })

  test('accepts a complete offset only if its source partition is well-formed', () => {
    expect(() => plugin.checkOffset!({ partition, offset }, config)).not.toThrow()
    expect(() => plugin.checkOffset!({ partition: { other: 'a' }, offset }, config)).toThrow(/partition|malformed/)
  })

  test.each(malformed)('rejects %j', (fields) => {
    expect(() => plugin.checkOffset!({ partition, offset: fields }, config)).toThrow(/offset.* needs/)
  })
})
