import type { Config, Mode } from './config.ts'
import { requireKnownRuleKeys, requireSmall } from './contract.ts'
import type { Decision } from './decision.ts'
import { purge } from './deleting.ts'
import { errors } from './errors.ts'
import { effectiveMode, ownConfig, ownMode, requireWritable } from './queries.ts'
import { isLive } from './schema.ts'
import type { RegistryState } from './state.ts'
import { globalScope, hasPrefix, isSubject } from './subject.ts'

export interface Scoped {
  readonly scope: string
}

/** Fields that the request omits are left unchanged. */
export function setConfig(
  state: RegistryState,
  { scope, config }: Scoped & { readonly config: Config }
): Decision<null> {
  requireWritable(state, scope)
  requireSmall(config)
  for (const ruleSet of [config.defaultRuleSet, config.overrideRuleSet]) requireKnownRuleKeys(ruleSet)
  return {
    entries: [{ type: 'CONFIG', subject: scope, value: { ...state.configs.get(scope), ...config } }],
    result: null
  }
}

export function deleteConfig(state: RegistryState, { scope }: Scoped): Decision<Config> {
  requireWritable(state, scope)
  const result = ownConfig(state, scope)
  if (result === undefined) throw errors.noSubject(scope)
  return { entries: [{ type: 'CONFIG', subject: scope }], result }
}

export function setMode(
  state: RegistryState,
  { scope, mode, force }: Scoped & { readonly mode: Mode; readonly force: boolean }
): Decision<null> {
  if (mode === 'FORWARD' && scope !== globalScope)
    throw errors.invalidMode('FORWARD can be set only for the whole registry.')
  const beginsImport = mode === 'IMPORT' && effectiveMode(state, scope) !== 'IMPORT' && !force
  const inTheWay = beginsImport ? state.versionsIn(scope) : []
  if (inTheWay.some(isLive)) {
    throw errors.notPermitted(
      'Cannot start an import while there are existing subjects. Delete them, or add ?force=true.'
    )
  }
  return { entries: [...purge(state, inTheWay), { type: 'MODE', subject: scope, value: mode }], result: null }
}

/** If `recursive` is set, the mode of each subject in the context is deleted too. */
export function deleteMode(
  state: RegistryState,
  { scope, recursive }: Scoped & { readonly recursive: boolean }
): Decision<Mode> {
  const isWide = recursive && !isSubject(scope)
  const result = isWide ? effectiveMode(state, scope) : ownMode(state, scope)
  if (result === undefined) throw errors.noSubject(scope)
  const scopes = [...state.modes.keys()].filter((name) => (isWide ? hasPrefix(name, scope) : name === scope))
  return { entries: scopes.map((subject) => ({ type: 'MODE', subject })), result }
}
