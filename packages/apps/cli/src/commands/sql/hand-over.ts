import { asError } from '@gregor/base'
import { CommandError } from '../../errors.ts'

type RunStatement = (statement: string) => Promise<(readonly unknown[])[]>

export interface Gateway {
  withSession<Value>(use: (run: RunStatement) => Promise<Value>): Promise<Value>
}

/** The gateway returned an error, so the statement is no longer running. */
export class GatewayRejection extends CommandError {}

export interface HandOver {
  readonly name: string
  readonly gateway: Gateway
  /** Returns the job's statements, using the current offsets. The last statement starts the job. */
  readonly translate: () => Promise<readonly string[]>
  /** Undefined if no query on Gregor writes to the topic. `pause` resolves when the query has stopped. */
  readonly query: { readonly pause: () => Promise<unknown>; readonly resume: () => Promise<unknown> } | undefined
  /**
   * Flink commits offsets to its group after each checkpoint, so committed offsets prove that Flink can use the
   * brokers.
   */
  readonly hasCheckpoint: () => Promise<boolean>
  readonly pause: (ms: number) => Promise<unknown>
  readonly status: (line: string) => void
}

const POLL_MS = 500
const POLLS_MAX = 240
const endedStates = new Set(['FINISHED', 'CANCELED', 'FAILED'])

async function jobsIn(gateway: Gateway): Promise<{ id: string; name: string; state: string }[]> {
  const rows = await gateway.withSession((run) => run('SHOW JOBS'))
  return rows.map(([id, name, state]) => ({ id: String(id), name: String(name), state: String(state) }))
}

/** Starts the job on Flink, and returns its id. Gregor and Flink never write to the topic at the same time. */
export async function handOver(steps: HandOver): Promise<string> {
  const { name, gateway, query, translate, status } = steps
  status('Checking the job on Flink')
  const draft = await translate()
  const earlier = await jobsIn(gateway)
  const rival = earlier.find((job) => job.name === name && !endedStates.has(job.state))
  if (rival !== undefined) throw new CommandError(`Flink already runs a job named ${name}, with the id ${rival.id}`)
  await gateway.withSession(async (run) => {
    for (const statement of draft.slice(0, -1)) await run(statement)
    await run(`EXPLAIN ${draft.at(-1)}`)
  })
  let wasSent = false
  let id: string
  try {
    status('Submitting the job')
    await query?.pause()
    const statements = await translate()
    id = await gateway.withSession(async (run) => {
      for (const statement of statements.slice(0, -1)) await run(statement)
      wasSent = true
      return String((await run(statements.at(-1)!))[0]![0])
    })
  } catch (cause) {
    if (query === undefined) throw cause
    const isNew = (job: { id: string; name: string }): boolean =>
      job.name === name && !earlier.some(({ id }) => id === job.id)
    const hasNoJob = (): Promise<boolean> =>
      jobsIn(gateway).then(
        (jobs) => !jobs.some(isNew),
        () => false
      )
    const hasSurelyFailed = !wasSent || (cause instanceof GatewayRejection && (await hasNoJob()))
    const outcome = hasSurelyFailed
      ? await query.resume().then(
          () => `The query ${name} runs on Gregor again.`,
          () => `Flink has no job. ${resumeAdvice(name)}`
        )
      : `Flink may have started the job, so the query stays paused. If Flink has no job named ${name}, run \`gregor jobs resume ${name}\`.`
    throw new CommandError(`${asError(cause).message}\n${outcome}`, { cause })
  }
  status(`Waiting for the first checkpoint of job ${id}`)
  const problem = await problemOf(steps, id).catch(
    (error: unknown) => `could not be checked: ${asError(error).message}`
  )
  if (problem === undefined) return id
  const advice =
    query === undefined
      ? ''
      : ` The query stays paused. If you cancel the job and it has written nothing, run \`gregor jobs resume ${name}\`.`
  throw new CommandError(`the Flink job ${id} ${problem}. Flink's web interface shows its errors.${advice}`)
}

const resumeAdvice = (name: string): string => `The query may still be paused; run \`gregor jobs resume ${name}\`.`

async function problemOf({ gateway, hasCheckpoint, pause }: HandOver, id: string): Promise<string | undefined> {
  for (let polls = 1; polls <= POLLS_MAX; polls++) {
    if (await hasCheckpoint()) return undefined
    const state = polls % 4 === 0 ? (await jobsIn(gateway)).find((job) => job.id === id)?.state : undefined
    if (state !== undefined && (endedStates.has(state) || state === 'RESTARTING')) return `is in the state ${state}`
    await pause(POLL_MS)
  }
  return `has not completed a checkpoint within ${(POLLS_MAX * POLL_MS) / 60_000} minutes`
}
