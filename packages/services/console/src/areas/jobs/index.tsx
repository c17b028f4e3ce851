import type { JobStatus } from '@gregor/admin/jobs'
import {
  type Column,
  Empty,
  Loaded,
  Page,
  type Pages,
  path,
  Table,
  Text,
  TextLink,
  useResource
} from '../../ui/index.ts'
import { JobPage } from './job-page.tsx'
import { Broker, figureOf, Lag, Rejected, State, StateSize } from './parts.tsx'

export const pages: Pages = { '/jobs': Jobs, '/jobs/:job': JobPage }

const columns: readonly Column<JobStatus>[] = [
  {
    title: 'Name',
    cell: ({ name, kind }) => (
      <TextLink href={path`#/${kind === 'connector' ? 'connectors' : 'jobs'}/${name}`} value={name} />
    ),
    sortBy: ({ name }) => name
  },
  {
    title: 'State',
    cell: (job) => (
      <>
        <State job={job} />
        {job.state === 'failed' && job.error !== null && <Text small value={job.error} />}
      </>
    ),
    sortBy: ({ state }) => state
  },
  { title: 'Runs on', kind: 'narrow', cell: (job) => <Broker job={job} />, sortBy: ({ broker }) => broker },
  { title: 'Lag', kind: 'number', cell: (job) => <Lag job={job} />, sortBy: ({ lag }) => lag },
  {
    title: 'State size',
    kind: 'number',
    cell: (job) => <StateSize job={job} />,
    sortBy: (job) => figureOf(job, 'stateBytes')
  },
  {
    title: 'Rejected',
    kind: 'number',
    cell: (job) => <Rejected job={job} />,
    sortBy: (job) => figureOf(job, 'rejectedRecords')
  }
]

function Jobs() {
  const resource = useResource<{ readonly jobs: readonly JobStatus[] }>('/admin/v1/jobs')
  const empty = (
    <Empty title="There are no jobs">
      <p>
        To start one, run <code>CREATE STREAM</code> or <code>CREATE MATERIALIZED VIEW</code> on the{' '}
        <a href="#/sql">SQL page</a>, or create a <a href="#/connectors">connector</a>.
      </p>
    </Empty>
  )
  return (
    <Page title="Jobs" summary="The continuous queries and connectors that the brokers run.">
      <Loaded resource={resource}>
        {({ jobs }) => <Table label="Jobs" columns={columns} rows={jobs} rowKey={({ name }) => name} empty={empty} />}
      </Loaded>
    </Page>
  )
}
