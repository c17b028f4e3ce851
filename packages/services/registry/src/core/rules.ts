import { type Contract, rulesOf } from './contract.ts'
import type { Fields } from './fields.ts'
import { unaliased } from './queries.ts'
import { type Placed, targetOf } from './references.ts'
import { configured } from './registering.ts'
import type { RegistryState } from './state.ts'
import { qualified } from './subject.ts'

/** Serializers execute a schema's rules, but Gregor does not. This module determines which rules Gregor would skip. */

/** The rules that a deserializer would apply to a record before returning it. */
export interface ReadRules {
  readonly names: readonly string[]
  /** True if a rule transforms the whole encoded payload. The schema alone cannot decode such a payload. */
  readonly transformPayload: boolean
}

const migrationModes = ['UPGRADE', 'DOWNGRADE', 'UPDOWN']

const wordIn = (fields: Fields | undefined, name: string): string => {
  const word = fields?.[name]
  return typeof word === 'string' ? word.toUpperCase() : ''
}

/** A rule with a missing or unknown mode is treated as active in both directions. */
function activeRules({ ruleSet }: Contract, list: string, direction: 'READ' | 'WRITE'): Fields[] {
  if (wordIn(ruleSet, 'enableAt') === 'NONE') return []
  const otherModes = [...migrationModes, direction === 'READ' ? 'WRITE' : 'READ']
  return rulesOf(ruleSet, list).filter(
    (rule) => rule['disabled'] !== true && !otherModes.includes(wordIn(rule, 'mode'))
  )
}

const nameOf = (rule: Fields): string => `"${String(rule['name'])}" (${wordIn(rule, 'type') || 'no type'})`

/**
 * Returns the rules that apply when a record is written with a schema. These are the schema's own rules, the rules of
 * its references, and the rules configured for its subject or for any of `subjects`. Configured rules also apply to
 * schemas that were registered before the rules were configured.
 */
export function writeRulesOf(state: RegistryState, schema: Placed, subjects: readonly string[]): string[] {
  const contracts = subjects.map((subject) => configured(state, unaliased(state, qualified(subject)), schema))
  const reached = new Set([schema])
  for (const one of reached) {
    contracts.push(one === schema ? configured(state, one.subject, one) : one)
    for (const reference of one.references) reached.add(targetOf(state, one.subject, reference))
  }
  return writeRuleNames(contracts)
}

export function writeRuleNames(contracts: readonly Contract[]): string[] {
  const rules = contracts.flatMap((contract) =>
    ['domainRules', 'encodingRules'].flatMap((list) => activeRules(contract, list, 'WRITE'))
  )
  return [...new Set(rules.map(nameOf))]
}

/** Explains why Gregor must not encode a record to which these rules apply. Returns undefined if there are no rules. */
export function whyRulesForbidWriting(rules: readonly string[]): string | undefined {
  if (rules.length === 0) return undefined
  const named = `${rules.length === 1 ? 'the rule' : 'the rules'} ${rules.slice(0, 5).join(', ').slice(0, 500)}`
  return `Producers must run ${named}, but Gregor does not run rules. Use a serializer that runs them, and send the serialized bytes either with a Kafka client or as binary data.`
}

/** Condition rules are omitted, because they do not change the value. */
export function readRulesOf(schema: Contract): ReadRules {
  const transforms = (list: string) =>
    activeRules(schema, list, 'READ').filter((rule) => wordIn(rule, 'kind') !== 'CONDITION')
  const ofPayload = transforms('encodingRules')
  return {
    names: [...transforms('domainRules'), ...ofPayload].map((rule) => String(rule['name'])),
    transformPayload: ofPayload.length > 0
  }
}
