import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from '@jest/globals'
import { generateFiles } from '../../src/generator/files.ts'

const directory = new URL('../../src/messages/', import.meta.url)

test('the committed codecs match the ones generated from the schemas', () => {
  const files = generateFiles()
  expect(readdirSync(directory).sort()).toEqual([...files.keys()].sort())
  for (const [name, text] of files) {
    expect({ name, same: readFileSync(new URL(name, directory), 'utf8') === text }).toEqual({ name, same: true })
  }
})
