import type { ResultOf } from '@gregor/admin'
import type { DrainPreview, DrainStatus, removeBroker } from '@gregor/admin/brokers'
import { drainPreviewText } from '@gregor/admin/brokers/drain-preview-text'
import type { BrokerResponse } from '@gregor/console-api/responses'
import {
  ActDialog,
  api,
  DialogButton,
  Loading,
  Message,
  navigate,
  notify,
  plural,
  sizeText,
  useResource,
  type Resource
} from '../../ui/index.ts'

type DialogProps = Pick<BrokerResponse, 'id'>

const drainPath = (id: number): string => `/admin/v1/brokers/${id}/drain`

export function BrokerActions({ id, state, isDraining, replicas, denied }: BrokerResponse) {
  const DrainOrReturn = isDraining ? ReturnDialog : DrainDialog
  return (
    <>
      <DialogButton denied={denied.drain} dialog={<DrainOrReturn id={id} />}>
        {isDraining ? 'Return to service' : 'Drain'}
      </DialogButton>
      {state === 'fenced' && (
        <DialogButton
          kind="danger"
          denied={denied.remove}
          off={replicas > 0 ? 'Drain it first' : undefined}
          dialog={<RemoveDialog id={id} />}
        >
          Remove
        </DialogButton>
      )}
    </>
  )
}

export function DrainProgress({ id }: { readonly id: number }) {
  return <DrainCallout {...useResource<DrainStatus>(drainPath(id), { everyMs: 5000 })} textOf={progressText} />
}

function progressText({ broker, state, up, replicas, bytes, moving }: DrainStatus): string {
  if (state === 'drained')
    return `Broker ${broker} has no replicas left. ${up ? 'Stop it, then remove it.' : 'You can remove it.'}`
  const left = `Broker ${broker} has ${plural(replicas, 'replica')} (${sizeText(bytes)}) left.`
  return `${left} ${state === 'draining' ? `${plural(moving, 'move')} in progress.` : 'Its drain was stopped.'}`
}

const REASONS_MAX = 20

function DrainCallout(props: Resource<DrainPreview> & { readonly textOf: (status: DrainPreview) => string }) {
  const { data, error, textOf } = props
  const summary = error?.message ?? (data && textOf(data))
  if (summary === undefined) return <Loading />
  const stuck = error === undefined ? (data?.stuck ?? []) : []
  const reasons = stuck.slice(0, REASONS_MAX).map(({ reason }) => `\n- ${reason}`)
  const details =
    stuck.length === 0 ? '' : `\n${plural(stuck.length, 'replica')} cannot be moved now:${reasons.join('')}`
  const hasProblem = error !== undefined || stuck.length > 0 || data?.warning !== undefined
  return <Message tone={hasProblem ? 'warn' : 'info'} value={summary + details} />
}

function DrainDialog({ id }: DialogProps) {
  const preview = useResource<DrainPreview>(`${drainPath(id)}/preview`, { everyMs: 0, body: {} })
  async function drain(): Promise<void> {
    await api.put(drainPath(id))
    notify(`Broker ${id} is being drained.`, { undo: () => api.delete(drainPath(id)) })
  }
  return (
    <ActDialog
      title={`Drain broker ${id}`}
      command={`gregor brokers drain ${id}`}
      disabled={preview.data === undefined}
      onAct={drain}
    >
      <p>
        All of the broker's replicas move to other brokers, and no new replicas are assigned to it. Clients are not
        interrupted. You can cancel the drain at any time.
      </p>
      <DrainCallout {...preview} textOf={drainPreviewText} />
    </ActDialog>
  )
}

function ReturnDialog({ id }: DialogProps) {
  async function undrain(): Promise<void> {
    await api.delete(drainPath(id))
    notify(`Broker ${id} accepts replicas again.`)
  }
  return (
    <ActDialog
      title={`Return broker ${id} to service`}
      act={`Return broker ${id}`}
      command={`gregor brokers undrain ${id}`}
      onAct={undrain}
    >
      <p>
        The broker keeps its remaining replicas and accepts new ones. Reassignments that have already started will
        finish.
      </p>
    </ActDialog>
  )
}

function RemoveDialog({ id }: DialogProps) {
  async function remove(): Promise<void> {
    const { voters } = await api.delete<ResultOf<typeof removeBroker>>(`/admin/v1/brokers/${id}`)
    const risk = (voters?.length ?? 3) < 3 ? ' With fewer than three voters, the quorum cannot survive a failure.' : ''
    notify(`Broker ${id} was removed.${voters === undefined ? '' : ` The voters are now ${voters.join(', ')}.`}${risk}`)
    navigate('#/brokers')
  }
  return (
    <ActDialog
      danger
      title={`Remove broker ${id}`}
      confirmName={String(id)}
      command={`gregor brokers remove ${id}`}
      onAct={remove}
    >
      <p>
        The broker is unregistered from the cluster. If it is a voter, it is also removed from the quorum. No records
        are lost.
      </p>
    </ActDialog>
  )
}
