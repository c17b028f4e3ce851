import { describe, expect, test } from '@jest/globals'
import {
  featureRecord,
  features,
  gregorVersion,
  levelsOf,
  supportedFeatures,
  unsupportedFeature
} from '../src/features.ts'
import { MetadataStore } from '../src/image/metadata-store.ts'

describe('node features', () => {
  test.each(features)('$name: this version announces the levels that it supports', (feature) => {
    const { minLevel, maxLevel } = feature
    expect(levelsOf(supportedFeatures, feature)).toEqual({ minLevel, maxLevel })
  })

  test.each([undefined, '', 'group.version=0-1'])(
    'a node that announces %j is assumed to support the level that a feature had in 0.1.0',
    (told) => {
      expect(levelsOf(told, gregorVersion)).toEqual({ minLevel: 1, maxLevel: 1 })
    }
  )
})

test.each([
  [features[0]!, features[0]!.firstLevel, undefined],
  [gregorVersion, gregorVersion.maxLevel, undefined],
  [gregorVersion, gregorVersion.maxLevel + 1, `gregor.version ${gregorVersion.maxLevel + 1}`],
  [{ name: 'later.version', minLevel: 0, maxLevel: 1, firstLevel: 0 }, 1, 'later.version 1']
])('if the feature %j is at level %i, the check for unsupported features returns %j', (feature, level, unsupported) => {
  const image = new MetadataStore()
  expect(unsupportedFeature(image)).toBeUndefined()
  image.replay(1, [featureRecord(feature, level)])
  expect(unsupportedFeature(image)).toBe(unsupported)
})
