// What a source must know about the transforms of a table's change events.
import type { Config, ConnectRecord } from '../kit/index.ts'
import { columnOf } from './change-events.ts'
import { openSteps } from './open.ts'

function stepsFor(config: Config, topic: string) {
  let record: ConnectRecord = { topic, keySchema: null, key: null, valueSchema: null, value: new Map() }
  return openSteps(config).filter(({ definition, transform, isSelected }) => {
    if (!isSelected(record)) return false
    if (definition!.className.endsWith('.RegexRouter')) record = transform(record)!
    return true
  })
}

/** Returns the columns that transforms mask or exclude by name in the change events for a topic. */
export function hiddenFields(config: Config, topic: string): Set<string> {
  const hidden = new Set<string>()
  for (const { definition, config: own } of stepsFor(config, topic)) {
    if (!definition!.className.endsWith('$Value')) continue
    const { fields = [], exclude = [] } = definition!.namedFields?.(own) ?? {}
    for (const name of [...fields, ...exclude]) hidden.add(columnOf(name))
  }
  return hidden
}

/** Each insert into an outbox is an event. Its row may be deleted at once, so no read can make up for the insert. */
export const isOutbox = (config: Config, topic: string): boolean =>
  stepsFor(config, topic).some(({ definition }) => definition!.replacesRow)
