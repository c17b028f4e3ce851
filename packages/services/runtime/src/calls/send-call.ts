import type { Call } from '@gregor/admin'
import { byPlace, InvalidInputError, KafkaError, type TopicPartition, unknownTopic } from '@gregor/client'
import type { MetadataImage } from '@gregor/metadata'
import { type CallUser, requirePermission } from './node-call.ts'
import { type CallResponse, resultIn, urlOfCall } from './wire.ts'

export interface CallPorts {
  readonly nodeId: number
  readonly image: Pick<MetadataImage, 'brokers' | 'topicByName'>
  readonly user: CallUser
  /** Returns -1 if there is no active controller. */
  readonly controllerId: () => number
  readonly coordinatorOf: (group: string) => Promise<number>
  /** Relays a POST request, for the user or in this broker's own name. Rejects with a KafkaError if there is no response. */
  readonly post: (
    node: number,
    as: 'user' | 'broker',
    request: { readonly url: string; readonly body: string; readonly timeoutMs: number }
  ) => Promise<CallResponse>
}

/** The input fields that select the node. */
interface Place {
  readonly broker?: number
  readonly group?: string
  readonly topic?: string
  readonly partition?: number
}

type Lists = Readonly<Record<string, readonly unknown[]>>

const defaultTimeoutsMs: Readonly<Record<Call['runsOn'], number>> = {
  // The call stays on this node, so its sender's limit should apply first.
  'any broker': 30_000,
  'named broker': 4000,
  coordinator: 4000,
  controller: 4000,
  // The other leaders' reports wait for a leader that hangs.
  leaders: 3000
}

/** Finds the node that runs a call, which may be this one, and makes the call there. */
export async function sendCall<Input, Result>(
  ports: CallPorts,
  call: Call<Input, Result>,
  input: Input
): Promise<Result> {
  const { name, runsOn, timeoutMs = defaultTimeoutsMs[runsOn] } = call
  // The receiver checks this too, but a dedicated controller knows no super users, so it is asked as a broker.
  requirePermission(ports.user, call.permission, input)
  const as = runsOn === 'controller' ? 'broker' : 'user'
  const request = { url: urlOfCall(name), body: JSON.stringify(input), timeoutMs }
  const ask = async (node: number) => resultIn(await ports.post(node, as, request), node)
  const place = input as Place
  if (runsOn !== 'leaders') return (await ask(await nodeFor(ports, runsOn, place))) as Result
  const parts = leadersOf(ports, place).map((leader) =>
    ask(leader).catch((error: unknown) => {
      if (!(error instanceof KafkaError)) throw error
      return { missing: [error.message] }
    })
  )
  return join(Object.keys(call.result.properties!), (await Promise.all(parts)) as Lists[]) as Result
}

async function nodeFor(ports: CallPorts, runsOn: Call['runsOn'], { broker, group }: Place): Promise<number> {
  if (runsOn === 'named broker') return broker!
  if (runsOn === 'coordinator') return ports.coordinatorOf(group!)
  const node = runsOn === 'controller' ? ports.controllerId() : ports.nodeId
  if (node < 0) throw new KafkaError('There is no active controller. `gregor quorum` shows why.')
  return node
}

function leadersOf({ image }: CallPorts, { topic, partition }: Place): number[] {
  if (topic === undefined) {
    if (partition !== undefined)
      throw new InvalidInputError((names) => `${names.field('partition')} needs ${names.field('topic')}`)
    return [...image.brokers.values()].flatMap(({ id, fenced }) => (fenced ? [] : id))
  }
  const partitions = image.topicByName(topic)?.partitions
  if (partitions === undefined) throw unknownTopic(topic)
  const wanted = partition === undefined ? partitions : partitions.slice(partition, partition + 1)
  return [...new Set(wanted.map(({ leader }) => leader))].filter((leader) => leader >= 0)
}

function join(names: readonly string[], parts: readonly Lists[]): Lists {
  const joined = Object.fromEntries(names.map((name) => [name, parts.flatMap((part) => part[name] ?? [])]))
  ;(joined['partitions'] as TopicPartition[] | undefined)?.sort(byPlace)
  return joined
}
