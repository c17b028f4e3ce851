import { err, ok, type Result } from '@gregor/base'
import type { Database } from '../engine/database.ts'
import { parsePlan } from './scan-bounds.ts'
import { walk } from './walk.ts'

export interface BoundType {
  readonly id: string
  readonly type_info?: {
    readonly alias?: string
    readonly width?: number
    readonly scale?: number
    readonly child_type?: BoundType
  }
}

/** A function, operator, aggregate or cast, with the types that DuckDB has chosen for it. */
export interface BoundCall {
  readonly name: string
  readonly operands: readonly BoundType[]
  readonly result: BoundType
}

export const CAST = '__cast'

interface Bound {
  readonly qname?: { readonly path: readonly string[] }
  readonly return_type?: BoundType
  readonly value?: { readonly type: BoundType }
  readonly children?: readonly Bound[]
}

/** Returns the calls in a SELECT, including the implicit casts, or why the SELECT is not valid. */
export async function boundCallsOf(db: Database, select: string): Promise<Result<BoundCall[], string>> {
  const [row] = await db.rows<[string]>('SELECT json_serialize_plan($1::VARCHAR, optimize := false)::VARCHAR', [select])
  const plan = parsePlan(row![0]) as { readonly error_message?: string }
  if (plan.error_message !== undefined) return err(plan.error_message)
  const calls: BoundCall[] = []
  walk(plan, (node) => {
    const { qname, return_type: result, children = [] } = node as Bound
    if (qname === undefined || result === undefined) return
    const operands = children.flatMap((child) => child.return_type ?? child.value?.type ?? [])
    calls.push({ name: qname.path.at(-1)!, operands, result })
  })
  return ok(calls)
}
