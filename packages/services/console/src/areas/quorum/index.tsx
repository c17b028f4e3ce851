import type { QuorumResponse, QuorumNode } from '@gregor/console-api/responses'
import {
  Ago,
  Callout,
  countText,
  Facts,
  Loaded,
  Page,
  Section,
  Status,
  Table,
  Text,
  useResource,
  type Column,
  type Pages,
  type Tone
} from '../../ui/index.ts'
import { VoteButton, type Member } from './vote.tsx'

export const pages: Pages = { '/quorum': Quorum }

function Quorum() {
  const resource = useResource<QuorumResponse>('quorum', { everyMs: 2000 })
  return (
    <Page title="Quorum" summary="A majority of the voters must agree on every change to topics, leaders and configs.">
      <Loaded resource={resource}>
        {(quorum) => (
          <>
            <Margin {...quorum} />
            <Section
              title="Members"
              summary="Observers replicate the metadata but do not vote. A new node appears here once it has started."
            >
              <Table label="Members" columns={columnsOf(quorum)} rows={quorum.members} rowKey={({ id }) => id} />
            </Section>
          </>
        )}
      </Loaded>
    </Page>
  )
}

function Margin({ leader, members, spare, summary }: QuorumResponse) {
  if (leader === null) {
    return (
      <Callout tone="bad">
        <strong>{summary}.</strong> Metadata cannot change until more than half of the voters are running.{' '}
        <a href="#/?runbook=no-active-controller">Open the runbook</a>
      </Callout>
    )
  }
  const voters = members.filter(({ isVoter }) => isVoter)
  const isWhole = voters.every(({ state }) => state !== 'silent')
  return (
    <>
      <Callout tone={!isWhole ? 'warn' : spare > 0 ? 'ok' : 'info'}>
        <strong role="status">{summary}.</strong>{' '}
        {voters.length < 3
          ? 'With three voters, the quorum would tolerate one failure.'
          : voters.length % 2 === 0 && 'The quorum would tolerate the same number of failures with one fewer voter.'}
      </Callout>
      <Facts
        facts={{
          Leader: `Node ${leader.id}`,
          Epoch: countText(leader.epoch),
          'High watermark': countText(leader.highWatermark),
          Observers: members.length - voters.length
        }}
      />
    </>
  )
}

const states: Readonly<Record<QuorumNode['state'], readonly [Tone, string]>> = {
  leading: ['ok', 'Leading'],
  following: ['ok', 'Following'],
  silent: ['bad', 'Silent'],
  unknown: ['neutral', 'Unknown']
}

const columnsOf = (quorum: QuorumResponse): readonly Column<Member>[] => [
  { title: 'Node', cell: ({ id }) => <strong>Node {id}</strong> },
  { title: 'Role', cell: ({ isVoter }) => (isVoter ? 'Voter' : 'Observer') },
  {
    title: 'State',
    cell: ({ state, heardMs }) => (
      <>
        <Status tone={states[state][0]}>{states[state][1]}</Status>
        {state === 'silent' && heardMs !== null && (
          <small>
            last heard <Ago ms={heardMs} />
          </small>
        )}
      </>
    )
  },
  { title: 'Entries behind', kind: 'number', cell: ({ lag }) => lag && countText(lag) },
  { title: 'Address', cell: ({ address }) => address && <Text mono value={address} /> },
  { title: 'Directory id', cell: ({ directoryId }) => directoryId && <code class="muted">{directoryId}</code> },
  { title: 'Actions', kind: 'actions', cell: (member) => <VoteButton quorum={quorum} member={member} /> }
]
