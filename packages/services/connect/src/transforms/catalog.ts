import { Config, type ConfigKey } from '../kit/index.ts'
import type { Definition, Transform } from './definition.ts'
import { extractField, hoistField, valueToKey } from './extract.ts'
import { insertField } from './insert-field.ts'
import { forKeyAndValue } from './key-or-value.ts'
import { maskField } from './mask-field.ts'
import { newRecordState } from './new-record-state.ts'
import { outboxRouter } from './outbox/router.ts'
import { replaceField } from './replace-field.ts'
import { filter, predicates, regexRouter } from './routing.ts'

/** A family of steps: either transforms or predicates. The config lists their aliases under `listKey`. */
export interface Family<Step> {
  readonly listKey: 'transforms' | 'predicates'
  readonly definitions: readonly Definition<Step>[]
  /** The config keys that all steps in this family share. */
  readonly keys: Definition<Step>['keys']
}

export const transformFamily: Family<Transform> = {
  listKey: 'transforms',
  definitions: [
    regexRouter,
    valueToKey,
    filter,
    newRecordState,
    outboxRouter,
    ...[extractField, hoistField, insertField, maskField, replaceField].flatMap(forKeyAndValue)
  ],
  keys: [
    { name: 'type', type: 'CLASS', isRequired: true, doc: 'The class name of the transform.' },
    { name: 'predicate', type: 'STRING', doc: 'The alias of a predicate that selects the records to transform.' },
    {
      name: 'negate',
      type: 'BOOLEAN',
      default: 'false',
      doc: 'Whether to apply the transform to the records that do not match the predicate.'
    }
  ]
}

export const predicateFamily: Family<ReturnType<(typeof predicates)[number]['open']>> = {
  listKey: 'predicates',
  definitions: predicates,
  keys: [{ name: 'type', type: 'CLASS', isRequired: true, doc: 'The class name of the predicate.' }]
}

export interface Member<Step> {
  readonly alias: string
  readonly prefix: string
  readonly definition: Definition<Step> | undefined
  /** The names in `keys` and `config` do not include the prefix. */
  readonly keys: readonly ConfigKey[]
  readonly config: Config
}

export function membersOf<Step>(family: Family<Step>, given: ReadonlyMap<string, string>): Member<Step>[] {
  const aliases = new Config(given, []).list(family.listKey)
  return aliases.map((alias) => {
    const prefix = `${family.listKey}.${alias}.`
    const own = [...given].filter(([name]) => name.startsWith(prefix))
    const type = given.get(`${prefix}type`)?.trim()
    const definition = family.definitions.find(({ className }) => className === type || className.endsWith(`.${type}`))
    const keys = [...family.keys, ...(definition?.keys ?? [])].map((key) => ({ ...key, group: 'Transforms' }))
    const config = new Config(new Map(own.map(([name, value]) => [name.slice(prefix.length), value])), keys)
    return { alias, prefix, definition, keys, config }
  })
}
