import { expect, test } from '@jest/globals'
import { createHash } from 'node:crypto'
import { schemaGuid } from '../src/index.ts'

const hex = (guid: string) => Buffer.from(guid.replaceAll('-', ''), 'hex')

test("a schema's GUID depends on its text, its references and its metadata", () => {
  const parts = { text: '"int"', references: [{ name: 'n', subject: 's', version: 2 }] }
  expect(hex(schemaGuid(parts))).toEqual(createHash('md5').update('"int"ns\0\0\0\x02').digest())
  const metadata = { properties: { c: 'd', a: 'b' }, tags: { f: ['Y', 'X'] } }
  const ruleSet = { domainRules: [{ expr: 'e', mode: 'READ', kind: 'CONDITION', name: 'r', disabled: true }] }
  expect(hex(schemaGuid({ text: 't', metadata, ruleSet }))).toEqual(
    createHash('md5').update('t\x01fXYabcd\x01rCONDITIONREADe\x01').digest()
  )
})
