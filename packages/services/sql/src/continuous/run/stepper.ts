import { asError } from '@gregor/base'
import { sizeText } from '@gregor/base/format'
import { KafkaError } from '@gregor/client'
import type { ChildContext } from '@gregor/runtime/child'
import type { AppendableDatabase } from '../../engine/database.ts'
import { SqlError } from '../../sql-error.ts'
import { isAging } from '../plan/aging.ts'
import { type Plan, STEP_TIMES } from '../plan/plan.ts'
import { creatingDisk } from './disk-tables.ts'
import type { InputPartition, Portion } from './input-partition.ts'
import { PackedRows } from './packed-rows.ts'
import { type Admission, StepInput } from './step-input.ts'
import { emptyChangedKeys, emptyTable, timestampOf } from './tables.ts'
import type { StepTimes } from './watermark.ts'

export interface StepOutcome extends Admission {
  readonly rows: PackedRows
  readonly watermarkMs: number
}

/** A step failed, possibly because of its records. The step has left no changes behind. */
export class StepError extends SqlError {
  /** Undefined if a smaller step may help, but no single record is to blame. */
  readonly blame: 'expression' | 'too-large' | undefined

  constructor(blame: StepError['blame'], message: string) {
    super(blame === 'expression' ? 'invalid' : 'limit', message)
    this.blame = blame
  }
}

export interface StepperOptions {
  readonly plan: Plan
  /** The SELECT for `PackedRows` that reads the results of a step. */
  readonly select: string
  readonly rowBytesMax: number
}

/** Matches engine errors that are not caused by a particular record. */
const ENGINE_FAILURE = /\b(?:IO|INTERNAL|FATAL|INTERRUPT|Binder|Catalog|Parser|TransactionContext) Error:/

/**
 * DuckDB's errors quote the offending value. Ignore the quoted part, because it may itself be an error message, such as
 * a log line.
 */
const beforeQuotes = (message: string): string => message.split(/['"]/, 1)[0]!

export const isOutOfMemory = (error: unknown): boolean =>
  beforeQuotes(asError(error).message).includes('Out of Memory Error:')

/** Runs the steps of a plan. Each step is one DuckDB transaction. */
export class Stepper {
  readonly #context: Pick<ChildContext, 'call' | 'clock'>
  readonly #database: AppendableDatabase
  readonly #options: StepperOptions
  readonly #inputs: readonly StepInput[]

  constructor(context: Pick<ChildContext, 'call' | 'clock'>, database: AppendableDatabase, options: StepperOptions) {
    this.#context = context
    this.#database = database
    this.#options = options
    this.#inputs = options.plan.inputs.map((input) => new StepInput(context, database, input))
  }

  async createTables(): Promise<void> {
    const { state } = this.#options.plan
    const statements = [
      setTimes(-Infinity, -Infinity),
      ...this.#inputs.map(({ reset }) => reset),
      ...state.flatMap((table) => [emptyTable(table.name, table.columns), emptyChangedKeys(table)]),
      ...state.filter(isAging).flatMap(creatingDisk)
    ]
    await this.#database.run(statements.join(';\n'))
  }

  async run(
    portions: readonly Portion[],
    previousMs: number,
    watermarkAfter: (times: StepTimes<InputPartition>) => number
  ): Promise<StepOutcome> {
    const { plan, select, rowBytesMax } = this.#options
    const admission: Admission = { rejections: [], times: new Map() }
    await this.#database.run(`BEGIN; ${setTimes(previousMs, previousMs)}`)
    try {
      const wallMs = this.#context.clock.wallMs()
      for (const input of this.#inputs) await input.load(portions, wallMs, admission)
      const watermarkMs = watermarkAfter(admission.times)
      const times = watermarkMs === previousMs ? [] : [setTimes(previousMs, watermarkMs)]
      if (times.length + plan.step.length > 0) await this.#database.run([...times, ...plan.step].join(';\n'))
      for (const input of this.#inputs) await input.reportIncomplete(portions, admission)
      const rows = await PackedRows.read(this.#database, select)
      if (rows.bytesMax > rowBytesMax) {
        const sizes = `${sizeText(rows.bytesMax)}, which is more than max.message.bytes of the output topic allows`
        throw new StepError('too-large', `a row of the result has ${sizes}`)
      }
      await this.#database.run([...this.#inputs.map(({ reset }) => reset), 'COMMIT'].join(';\n'))
      return { ...admission, rows, watermarkMs }
    } catch (error) {
      const failure = classified(error)
      if (failure instanceof StepError) await this.#database.run('ROLLBACK')
      throw failure
    }
  }
}

function classified(error: unknown): unknown {
  const [line = ''] = asError(error).message.split('\n')
  if (error instanceof SqlError || error instanceof KafkaError || ENGINE_FAILURE.test(beforeQuotes(line))) return error
  const message = /[A-Z][\w ]* Error: .*/.exec(line)?.[0]
  if (message === undefined) return error
  return new StepError(isOutOfMemory(error) ? undefined : 'expression', userText(message))
}

/** Removes generated column names from an error message, as well as advice about settings that users cannot change. */
const userText = (message: string): string =>
  message
    .replace(/ when casting from source column __c\d+/, '')
    .replace(/,? or SET \w+.*/, '')
    .replaceAll(/\b__c\d+\b/g, '…')
    .slice(0, 500)

const setTimes = (previousMs: number, watermarkMs: number): string =>
  `CREATE OR REPLACE TEMP TABLE ${STEP_TIMES} AS
   SELECT ${timestampOf(previousMs)} AS previous_watermark, ${timestampOf(watermarkMs)} AS watermark`
