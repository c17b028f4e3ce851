import type { BrokerActAnswer, BrokerAnswer } from '@gregor/console-api/answers'
import {
  ActDialog,
  api,
  Callout,
  DialogButton,
  Loading,
  navigate,
  notify,
  Sentence,
  useResource,
  type Resource
} from '../../ui/index.ts'

interface DialogProps {
  readonly id: number
  readonly close: () => void
}

const drainPath = (id: number): string => `brokers/${id}/drain`

export function BrokerActions({ id, state, isDraining, replicas, denied }: BrokerAnswer) {
  const Asking = isDraining ? ReturnDialog : DrainDialog
  return (
    <>
      <DialogButton changes denied={denied.drain} dialog={(close) => <Asking id={id} close={close} />}>
        {isDraining ? 'Return to service' : 'Drain'}
      </DialogButton>
      {state === 'fenced' && (
        <DialogButton
          changes
          kind="danger"
          denied={denied.remove}
          off={replicas > 0 ? 'Drain it first' : undefined}
          dialog={(close) => <RemoveDialog id={id} close={close} />}
        >
          Remove
        </DialogButton>
      )}
    </>
  )
}

export function DrainProgress({ id }: { readonly id: number }) {
  return <Told {...useResource<BrokerActAnswer>(drainPath(id), { everyMs: 5000 })} />
}

function Told({ data, error }: Resource<BrokerActAnswer>) {
  const text = error?.message ?? data?.text
  if (text === undefined) return <Loading />
  return (
    <Callout tone={error !== undefined || data?.isStuck === true ? 'warn' : 'info'}>
      <Sentence value={text} />
    </Callout>
  )
}

function DrainDialog({ id, close }: DialogProps) {
  const preview = useResource<BrokerActAnswer>(`${drainPath(id)}/preview`, { everyMs: 0, body: {} })
  async function drain(): Promise<void> {
    await api.put(drainPath(id))
    notify(`Broker ${id} is being drained.`, { undo: () => api.delete(drainPath(id)) })
  }
  return (
    <ActDialog
      title={`Drain broker ${id}`}
      act={`Drain broker ${id}`}
      command={`gregor brokers drain ${id}`}
      disabled={preview.data === undefined}
      onAct={drain}
      onClose={close}
    >
      <p>
        All of its replicas move to other brokers, and it gets no new ones. Clients are not interrupted. You can cancel
        the drain at any time.
      </p>
      <Told {...preview} />
    </ActDialog>
  )
}

function ReturnDialog({ id, close }: DialogProps) {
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
      onClose={close}
    >
      <p>The broker keeps its remaining replicas and accepts new ones. Reassignments in progress are completed.</p>
    </ActDialog>
  )
}

function RemoveDialog({ id, close }: DialogProps) {
  async function remove(): Promise<void> {
    const { text } = await api.delete<BrokerActAnswer>(`brokers/${id}`)
    notify(text.replaceAll('\n', ' '))
    navigate('#/brokers')
  }
  return (
    <ActDialog
      danger
      title={`Remove broker ${id}`}
      act={`Remove broker ${id}`}
      confirmName={String(id)}
      command={`gregor brokers remove ${id}`}
      onAct={remove}
      onClose={close}
    >
      <p>
        The broker is unregistered from the cluster. If it is a quorum voter, it is also removed from the voters. No
        records are lost.
      </p>
    </ActDialog>
  )
}
