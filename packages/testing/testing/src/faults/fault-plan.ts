import { API_KEYS, type ApiName, ErrorCode, type ErrorName } from '@gregor/protocol'
import { checkCount, checkName, MisuseError } from '../misuse.ts'
import { type Effect, type Fault, type FaultScope, PlannedFault } from './fault.ts'
import { scopesOf } from './topic-lists.ts'

const apiNames = API_KEYS.map(({ name }) => name)
const errorNames = Object.keys(ErrorCode).filter((name) => name !== 'NONE')

export class FaultPlan {
  /** The faults, in the order in which they are triggered. Brokers consult this list on every request. */
  readonly faults: PlannedFault[] = []
  readonly #brokerCount: number

  constructor(brokerCount: number) {
    this.#brokerCount = brokerCount
  }

  get pending(): readonly Fault[] {
    return this.faults.filter(({ left }) => left > 0)
  }

  fail(api: ApiName, { error, ...scope }: FaultScope & { readonly error: ErrorName }): Fault {
    const call = `failNext('${api}')`
    checkName(call, 'error', error, errorNames)
    return this.#add(call, { api, scope, effect: { kind: 'error', code: ErrorCode[error] } })
  }

  delay(api: ApiName, { delayMs, ...scope }: FaultScope & { readonly delayMs: number }): Fault {
    const call = `delayNext('${api}')`
    checkCount(call, 'delayMs', delayMs, 1)
    return this.#add(call, { api, scope, effect: { kind: 'delay', delayMs } })
  }

  disconnect(api: ApiName, { served = false, ...scope }: FaultScope & { readonly served?: boolean } = {}): Fault {
    return this.#add(`disconnectNext('${api}')`, { api, scope, effect: { kind: 'disconnect', served } })
  }

  #add(
    call: string,
    planned: { readonly api: ApiName; readonly scope: FaultScope; readonly effect: Effect }
  ): PlannedFault {
    const { api, scope } = planned
    checkName(call, 'API', api, apiNames)
    const { topic, partition, broker = 1, times = 1 } = scope
    const allowed = scopesOf(api)
    if (topic !== undefined && !allowed.topic) throw new MisuseError(call, 'this type of request has no topic')
    if (partition !== undefined && !allowed.partition)
      throw new MisuseError(call, 'this type of request has no partition')
    if (partition !== undefined && topic === undefined)
      throw new MisuseError(call, 'the partition option requires the topic option')
    checkCount(call, 'times', times, 1)
    if (!Number.isInteger(broker) || broker < 1 || broker > this.#brokerCount) {
      throw new MisuseError(call, `there is no broker ${broker}; valid broker ids are 1 to ${this.#brokerCount}`)
    }
    const fault = new PlannedFault({ ...planned, description: `${call} ${JSON.stringify(scope)}` })
    this.faults.push(fault)
    return fault
  }
}
