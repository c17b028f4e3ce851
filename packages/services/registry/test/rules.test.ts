import { expect, test } from '@jest/globals'
import { readRulesOf } from '../src/core/rules.ts'
import { Registries } from './support/registries.ts'
import { avro } from './support/schemas.ts'

const hide = { name: 'hide', kind: 'TRANSFORM', mode: 'WRITEREAD', type: 'ENCRYPT', tags: ['PII'] }
const domain = (changes: object = {}) => ({ domainRules: [{ ...hide, ...changes }] })
const named = expect.stringContaining('"hide" (ENCRYPT)')

function setUp() {
  const registries = new Registries()
  const problemOf = async (subject: string, target = subject) => {
    const registry = registries.at(3)
    return registry.whyNotWritable((await registry.store.current()).versionsOf(subject).at(-1)!, [target])
  }
  return { register: registries.register, ask: registries.ask, problemOf }
}

test.each<[string, object, boolean]>([
  ['a field rule', domain(), true],
  ['a payload rule', { encodingRules: [hide] }, true],
  ['a condition', domain({ kind: 'CONDITION', mode: 'WRITE' }), true],
  ['a rule without a mode', domain({ mode: undefined }), true],
  ['a server-side rule', { ...domain(), enableAt: 'SERVER' }, true],
  ['a disabled rule', domain({ disabled: true }), false],
  ['a disabled rule set', { ...domain(), enableAt: 'NONE' }, false],
  ['a read rule', domain({ mode: 'READ' }), false],
  ['a migration rule', { migrationRules: [{ ...hide, mode: 'UPGRADE' }] }, false],
  ['no rules', { domainRules: [] }, false]
])('whether a schema with %s (%j) blocks writes: %s', async (_, ruleSet, prevents) => {
  const { register, problemOf } = setUp()
  await register('t-value', { ...avro('A'), ruleSet })
  expect(await problemOf('t-value')).toEqual(prevents ? named : undefined)
})

test.each(['defaultRuleSet', 'overrideRuleSet'])(
  'the %s config also applies to schemas that were registered before it was set',
  async (key) => {
    for (const path of ['/config', '/config/t-value', '/config/other-value']) {
      const { register, ask, problemOf } = setUp()
      await register('other-value', avro('A'))
      expect(await problemOf('other-value', 't-value')).toBeUndefined()
      await ask(`PUT ${path}`, { [key]: domain() })
      expect(await problemOf('other-value', 't-value')).toEqual(named)
    }
  }
)

test('a rule prevents writes even if it belongs to a schema that is referenced only indirectly', async () => {
  const { register, problemOf } = setUp()
  const referring = (name: string, to: string) => ({
    schema: JSON.stringify({ type: 'record', name, fields: [{ name: 'inner', type: to }] }),
    references: [{ name: to, subject: to, version: 1 }]
  })
  await register('A', { schema: '{"type":"record","name":"A","fields":[]}', ruleSet: domain() })
  await register('B', referring('B', 'A'))
  await register('t-value', referring('C', 'B'))
  expect(await problemOf('t-value')).toEqual(named)
})

test('when a record is read, the rules that would change its value are reported', () => {
  expect(readRulesOf({ ruleSet: domain() })).toEqual({ names: ['hide'], transformPayload: false })
  expect(readRulesOf({ ruleSet: { encodingRules: [hide] } })).toEqual({ names: ['hide'], transformPayload: true })
  for (const changes of [{ kind: 'CONDITION' }, { mode: 'WRITE' }, { disabled: true }])
    expect(readRulesOf({ ruleSet: domain(changes) }).names).toEqual([])
})
