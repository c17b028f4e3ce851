import { describe, expect, test } from '@jest/globals'
import { checkCompatibility } from '../src/engine.ts'
import { compatibilityLevels, type SchemaSource } from '../src/index.ts'
import { avro, json, valueOf } from './support.ts'

function levelsThatAllow(history: readonly string[], candidate: SchemaSource): string[] {
  const earlier = history.map((type, index) => ({ version: index + 1, schema: avro({ type }) }))
  return compatibilityLevels.filter((level) => valueOf(checkCompatibility({ level, candidate, earlier })).compatible)
}

describe('compatibility levels', () => {
  test.each<[string[], readonly string[]]>([
    [[], compatibilityLevels],
    [['int'], ['NONE', 'BACKWARD', 'BACKWARD_TRANSITIVE']],
    [['double'], ['NONE', 'FORWARD', 'FORWARD_TRANSITIVE']],
    [
      ['string', 'long'],
      ['NONE', 'BACKWARD', 'FORWARD', 'FULL']
    ],
    [
      ['int', 'long'],
      ['NONE', 'BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FULL']
    ]
  ])('if the earlier versions are %j, changing the type to long is allowed at the levels %j', (history, levels) => {
    expect(levelsThatAllow(history, avro('"long"'))).toEqual(levels)
  })

  test('only NONE allows changing the schema type', () => {
    expect(levelsThatAllow(['string'], json({ type: 'string' }))).toEqual(['NONE'])
  })
})
