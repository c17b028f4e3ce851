import type { ColumnTypes } from '../../syntax/analysis/ids.ts'
import { Inputs } from './inputs.ts'
import type { QueryText, StateTable } from './plan.ts'

/** Collects the parts of a plan while its stages are compiled. */
export class PlanBuilder {
  readonly query: QueryText
  readonly types: ColumnTypes
  readonly inputs = new Inputs()
  readonly state: StateTable[] = []
  readonly step: string[] = []
  /** What the stages do, in order. */
  readonly shapes = new Set<string>()
  usesRetention = false

  constructor(query: QueryText, types: ColumnTypes) {
    this.query = query
    this.types = types
  }

  /** Evaluates a SELECT at this point of the step, and returns the table that has its rows. */
  table(select: string): string {
    const name = `work_${this.step.length}`
    // A temporary table never frees deleted rows, so it is replaced rather than emptied.
    this.step.push(`CREATE OR REPLACE TEMP TABLE ${name} AS ${select}`)
    return name
  }
}
