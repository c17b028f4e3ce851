import { useEffect } from 'preact/hooks'
import type { JobStatus } from '@gregor/admin/jobs'
import type { JobPermissions } from '@gregor/console-api/responses'
import {
  ActDialog,
  api,
  Button,
  countText,
  DialogButton,
  Facts,
  gregor,
  Loaded,
  navigate,
  notify,
  Page,
  type PageProps,
  path,
  Section,
  session,
  sizeText,
  Text,
  TextBlock,
  TextLink,
  Time,
  useResource,
  withQuery
} from '../../ui/index.ts'
import { Broker, Lag, LastError, Rejected, State, StateSize } from './parts.tsx'

const jobPath = (name: string): string => path`/admin/v1/jobs/${name}`

export function JobPage({ params: { job: name } }: PageProps<'job'>) {
  const resource = useResource<JobStatus>(jobPath(name))
  const parent = { label: 'Jobs', href: '#/jobs' }
  const isConnector = resource.data?.kind === 'connector'
  useEffect(() => {
    if (isConnector) navigate(path`#/connectors/${name}`, { replace: true })
  }, [isConnector])
  return (
    <Page title={name} parent={parent} actions={resource.data && <Actions job={resource.data} />}>
      <Loaded resource={resource}>{(job) => <Details job={job} />}</Loaded>
    </Page>
  )
}

function Details({ job }: { readonly job: JobStatus }) {
  const { select, kind } = job.config as { readonly select?: string; readonly kind?: string }
  const { shape, watermark } = job.details
  const facts = {
    State: <State job={job} />,
    'Runs on': <Broker job={job} />,
    Lag: <Lag job={job} />,
    'State size': <StateSize job={job} />,
    Rejected: <Rejected job={job} />
  }
  const more = {
    'Output topic': select && <TextLink href={path`#/topics/${job.name}`} value={job.name} />,
    Shape: typeof shape === 'string' ? <Text value={shape} /> : undefined,
    Watermark: typeof watermark === 'string' ? <Time ms={Date.parse(watermark)} /> : undefined,
    Owner: <Text value={job.owner} />,
    Memory: job.memoryBytes === null ? undefined : sizeText(job.memoryBytes),
    Restarts: countText(job.restarts)
  }
  return (
    <>
      <Facts facts={facts} />
      <LastError job={job} />
      {select !== undefined && (
        <Section
          title={kind === 'view' ? 'Materialized view' : 'Stream'}
          actions={
            <a class="button" href={withQuery('#/sql', { q: select })}>
              Open on the SQL page
            </a>
          }
        >
          <TextBlock label="Query" value={select} />
        </Section>
      )}
      <div class="card">
        <Facts list facts={more} />
      </div>
    </>
  )
}

function Actions({ job }: { readonly job: JobStatus }) {
  const permissions = useResource<JobPermissions>('job-permissions').data
  const denied = session.value?.principal === job.owner ? undefined : permissions?.denied.changeOthers
  const isPaused = job.state === 'paused'
  const change = (action: string, done: string) => async () => {
    await api.post(`${jobPath(job.name)}/${action}`)
    notify(`${done} ${job.name}.`)
  }
  return (
    <>
      <DialogButton denied={denied} dialog={<DeleteJob name={job.name} />}>
        Delete job
      </DialogButton>
      <Button changes denied={denied} icon="refresh" disabled={isPaused} onClick={change('restart', 'Restarting')}>
        Restart
      </Button>
      <Button
        changes
        denied={denied}
        icon={isPaused ? 'play' : 'pause'}
        onClick={isPaused ? change('resume', 'Resuming') : change('pause', 'Paused')}
      >
        {isPaused ? 'Resume' : 'Pause'}
      </Button>
    </>
  )
}

function DeleteJob({ name }: { readonly name: string }) {
  async function remove(): Promise<void> {
    await api.delete(jobPath(name))
    navigate('#/jobs', { replace: true })
    notify(`Deleted ${name}.`)
  }
  return (
    <ActDialog
      title={`Delete ${name}`}
      danger
      confirmName={name}
      command={gregor('jobs', 'delete', name)}
      onAct={remove}
    >
      <p>
        The job stops, and its state and offsets are deleted. The topics that it has written are kept. This cannot be
        undone.
      </p>
    </ActDialog>
  )
}
