import type { Config, ConnectRecord } from '../kit/index.ts'
import { columnOf } from './change-events.ts'
import { openSteps } from './open.ts'

/** Returns the columns that transforms mask or exclude by name in the change events for a topic. */
export function hiddenFields(config: Config, topic: string): Set<string> {
  const hidden = new Set<string>()
  let record: ConnectRecord = { topic, keySchema: null, key: null, valueSchema: null, value: new Map() }
  for (const { definition, config: own, transform, isSelected } of openSteps(config)) {
    if (!isSelected(record)) continue
    if (definition!.className.endsWith('.RegexRouter')) record = transform(record)!
    if (!definition!.className.endsWith('$Value')) continue
    const { fields = [], exclude = [] } = definition!.namedFields?.(own) ?? {}
    for (const name of [...fields, ...exclude]) hidden.add(columnOf(name))
  }
  return hidden
}
