import { describe, expect, test } from '@jest/globals'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { TransactionVersion } from '../../src/transaction/metadata.ts'
import { TransactionState } from '../../src/transaction/states.ts'
import { type Producer, TransactionStory } from '../support/transaction-story.ts'

/**
 * The response to each request in each transaction state, as in Apache Kafka 4.3. The response depends on the epoch in
 * the request, which may be the current epoch, the previous epoch (from a retry or a zombie), an older epoch or a later
 * epoch. The request may also have a different producer id. In the Prepare states, the markers have not been written
 * yet.
 *
 * "ok" means that the request succeeds and the response contains no producer. "+0" means success with the current
 * epoch, and "+1" means success with the next epoch. All other entries are errors.
 */
const TABLE = `
request           claim    | None    | Empty  | Ongoing | PrepareCommit | PrepareAbort | CompleteCommit | CompleteAbort
add known         present  | mapping | ok     | ok      | wait          | wait         | ok             | ok
add known         before   | mapping | fenced | fenced  | wait          | wait         | fenced         | fenced
add known         older    | mapping | fenced | fenced  | wait          | wait         | fenced         | fenced
add known         later    | mapping | fenced | fenced  | wait          | wait         | fenced         | fenced
add known         other id | mapping | mapping| mapping | wait          | wait         | mapping        | mapping
add new           present  | mapping | ok     | ok      | wait          | wait         | ok             | ok
add new           before   | mapping | fenced | fenced  | wait          | wait         | fenced         | fenced
add new           older    | mapping | fenced | fenced  | wait          | wait         | fenced         | fenced
add new           later    | mapping | fenced | fenced  | wait          | wait         | fenced         | fenced
add new           other id | mapping | mapping| mapping | wait          | wait         | mapping        | mapping
verify known      present  | mapping | abort  | ok      | wait          | wait         | abort          | abort
verify known      before   | mapping | fenced | fenced  | fenced        | fenced       | fenced         | fenced
verify known      older    | mapping | fenced | fenced  | fenced        | fenced       | fenced         | fenced
verify known      later    | mapping | fenced | fenced  | fenced        | fenced       | fenced         | fenced
verify known      other id | mapping | mapping| mapping | mapping       | mapping      | mapping        | mapping
verify new        present  | mapping | abort  | abort   | wait          | wait         | abort          | abort
verify new        before   | mapping | fenced | fenced  | fenced        | fenced       | fenced         | fenced
verify new        older    | mapping | fenced | fenced  | fenced        | fenced       | fenced         | fenced
verify new        later    | mapping | fenced | fenced  | fenced        | fenced       | fenced         | fenced
verify new        other id | mapping | mapping| mapping | mapping       | mapping      | mapping        | mapping
EndTxn v4 commit  present  | mapping | state  | ok      | wait          | wait         | ok             | state
EndTxn v4 commit  before   | mapping | fenced | fenced  | fenced        | fenced       | fenced         | fenced
EndTxn v4 commit  older    | mapping | fenced | fenced  | fenced        | fenced       | fenced         | fenced
EndTxn v4 commit  later    | mapping | fenced | fenced  | fenced        | fenced       | fenced         | fenced
EndTxn v4 commit  other id | mapping | mapping| mapping | mapping       | mapping      | mapping        | mapping
EndTxn v4 abort   present  | mapping | state  | ok      | wait          | wait         | state          | ok
EndTxn v4 abort   before   | mapping | fenced | fenced  | fenced        | fenced       | fenced         | fenced
EndTxn v4 abort   older    | mapping | fenced | fenced  | fenced        | fenced       | fenced         | fenced
EndTxn v4 abort   later    | mapping | fenced | fenced  | fenced        | fenced       | fenced         | fenced
EndTxn v4 abort   other id | mapping | mapping| mapping | mapping       | mapping      | mapping        | mapping
EndTxn v5 commit  present  | mapping | state  | +1      | wait          | wait         | state          | state
EndTxn v5 commit  before   | mapping | fenced | fenced  | wait          | wait         | +0             | state
EndTxn v5 commit  older    | mapping | fenced | fenced  | wait          | wait         | fenced         | fenced
EndTxn v5 commit  later    | mapping | fenced | fenced  | wait          | wait         | fenced         | fenced
EndTxn v5 commit  other id | mapping | mapping| mapping | wait          | wait         | mapping        | mapping
EndTxn v5 abort   present  | mapping | +1     | +1      | wait          | wait         | +1             | +1
EndTxn v5 abort   before   | mapping | fenced | fenced  | wait          | wait         | state          | +0
EndTxn v5 abort   older    | mapping | fenced | fenced  | wait          | wait         | fenced         | fenced
EndTxn v5 abort   later    | mapping | fenced | fenced  | wait          | wait         | fenced         | fenced
EndTxn v5 abort   other id | mapping | mapping| mapping | wait          | wait         | mapping        | mapping
InitProducerId    none     | new     | +1     | wait    | wait          | wait         | +1             | +1
InitProducerId    present  | new     | +1     | wait    | wait          | wait         | +1             | +1
InitProducerId    before   | new     | fenced | wait    | wait          | wait         | +0             | +0
InitProducerId    older    | new     | fenced | wait    | wait          | wait         | fenced         | fenced
InitProducerId    later    | new     | fenced | wait    | wait          | wait         | fenced         | fenced
InitProducerId    other id | new     | fenced | fenced  | wait          | wait         | fenced         | fenced
`

const words: Readonly<Record<string, number>> = {
  mapping: ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  fenced: ErrorCode.PRODUCER_FENCED,
  wait: ErrorCode.CONCURRENT_TRANSACTIONS,
  state: ErrorCode.INVALID_TXN_STATE,
  abort: ErrorCode.TRANSACTION_ABORTABLE
}

interface Cell {
  readonly request: string
  readonly claim: string
  readonly state: string
  readonly expected: string
}

const [header, ...rows] = TABLE.trim()
  .split('\n')
  .map((line) => line.split('|').map((cell) => cell.trim()))
const states = header!.slice(1)
const cells = rows.flatMap(([requested, ...responses]): Cell[] => {
  const [request, claim] = requested!.split(/ {2,}|(?<=v\d (?:commit|abort)) /) as [string, string]
  return responses.map((expected, index) => ({ request, claim, state: states[index]!, expected }))
})

/** Creates a transactional id in the given state. The id has had earlier epochs, and its transaction includes a-0. */
function storyIn(state: string): { readonly story: TransactionStory; readonly present: Producer } {
  const story = new TransactionStory()
  if (state === 'None') return { story, present: { producerId: 1, producerEpoch: 3 } }
  let present = story.producer()
  for (let round = 0; round < 3; round++) present = story.end(present, 'abort').response!
  if (state === TransactionState.empty) present = story.producer()
  else story.add(present, { a: [0] })
  if (state.endsWith('Commit')) present = story.end(present, 'commit').response!
  if (state.endsWith('Abort')) present = story.end(present, 'abort').response!
  if (state.startsWith('Complete')) story.writeMarkers()
  expect(story.describe()).toMatchObject({ transactionState: state, producerEpoch: present.producerEpoch })
  return { story, present }
}

function claimed({ producerId, producerEpoch }: Producer, claim: string): Producer {
  if (claim === 'other id') return { producerId: producerId + 50, producerEpoch }
  const distance = { present: 0, before: -1, older: -2, later: 1 }[claim]!
  return { producerId, producerEpoch: producerEpoch + distance }
}

/** Returns the response in the notation that the table uses. */
function answerTo({ request, claim, state }: Cell): string {
  const { story, present } = storyIn(state)
  const word = (code: number | undefined): string =>
    code === 0 ? 'ok' : (Object.keys(words).find((name) => words[name] === code) ?? errorInfo(code!).name)
  const producer = claim === 'none' ? undefined : claimed(present, claim)
  const [verb, ...rest] = request.split(' ')
  const partition = rest[0] === 'known' ? 0 : 1
  if (verb === 'add') return word(story.add(producer!, { a: [partition] }).response)
  if (verb === 'verify') return word(story.verify(producer!, 'a', partition))
  const version = rest[0] === 'v4' ? TransactionVersion.v0 : TransactionVersion.v2
  const response =
    verb === 'InitProducerId'
      ? story.init({ expected: producer })
      : story.end(producer!, rest[1] as 'commit' | 'abort', version)
  const { errorCode, producerId, producerEpoch } = response.response!
  if (errorCode !== ErrorCode.NONE || producerId < 0) return word(errorCode)
  return state === 'None' ? 'new' : `+${producerEpoch - present.producerEpoch}`
}

describe('every request in every state', () => {
  test('is covered by the table', () => {
    const known = Object.values(TransactionState).filter((state) => !['Dead', 'PrepareEpochFence'].includes(state))
    expect(states).toEqual(['None', ...known])
    const claims = ['present', 'before', 'older', 'later', 'other id']
    const ends = ['v4', 'v5'].flatMap((version) => [`EndTxn ${version} commit`, `EndTxn ${version} abort`])
    const withClaim = ['add known', 'add new', 'verify known', 'verify new', ...ends].flatMap((request) =>
      claims.map((claim) => `${request} ${claim}`)
    )
    const inits = ['none', ...claims].map((claim) => `InitProducerId ${claim}`)
    expect(rows.map(([requested]) => requested!.replaceAll(/ +/g, ' '))).toEqual([...withClaim, ...inits])
  })

  test.each(rows.map(([requested]) => requested!.replaceAll(/ +/g, ' ')))(
    '%s gets the expected response in every state',
    (requested) => {
      const row = cells.filter(({ request, claim }) => `${request} ${claim}` === requested)
      expect(row.length).toBe(states.length)
      const responses = row.map((cell) => `${cell.state}: ${answerTo(cell)}`)
      expect(responses).toEqual(row.map(({ state, expected }) => `${state}: ${expected}`))
    }
  )
})
