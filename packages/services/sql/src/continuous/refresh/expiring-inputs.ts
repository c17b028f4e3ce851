import type { ChildContext } from '@gregor/runtime/child'
import { askBroker } from '../calls.ts'
import type { Plan } from '../plan/plan.ts'
import { expiryOf } from '../statements/inherited.ts'

/** Returns a warning for each input whose records will leave a refreshed view. Other views keep them counted. */
export async function expiringInputs(context: ChildContext, { inputs }: Pick<Plan, 'inputs'>): Promise<string[]> {
  const { topics } = await askBroker(context, 'sql.safety', { topics: inputs.map(({ table }) => table.topic) })
  const warnings = inputs.flatMap(({ table, role }, index) => {
    const expiry = expiryOf(topics[index]!, role)
    if (expiry === undefined) return []
    return `Topic ${table.topic} deletes records ${expiry}. A refreshed view counts only the records that its input still has, so those then leave its result. If it needs them for longer, make the topic keep them, or use a view without refresh.`
  })
  return [...new Set(warnings)]
}
