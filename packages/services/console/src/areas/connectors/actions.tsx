import { useSignal } from '@preact/signals'
import type { ConnectorStatus } from '@gregor/admin/connect'
import {
  ActDialog,
  api,
  bound,
  Button,
  Callout,
  Checkbox,
  DialogButton,
  gregor,
  navigate,
  notify,
  path
} from '../../ui/index.ts'
import { connectorPath, useDenied } from './parts.ts'

interface Props {
  readonly status: ConnectorStatus
}

export function Actions({ status }: Props) {
  const { name } = status
  const { state } = status.gregor
  const common = { changes: true, denied: useDenied() }
  const isHalted = state === 'paused' || state === 'stopped'
  const change = (send: typeof api.put, action: string, done: string) => async () => {
    await send(`${connectorPath(name)}/${action}`)
    notify(`${done} ${name}.`)
  }
  return (
    <>
      <DialogButton denied={common.denied} dialog={<DeleteConnector status={status} />}>
        Delete
      </DialogButton>
      <Button {...common} onClick={() => navigate(path`#/connectors/${name}/edit`)}>
        Edit
      </Button>
      <Button
        {...common}
        icon="refresh"
        disabled={isHalted}
        onClick={change(api.post, 'restart?includeTasks=true', 'Restarting')}
      >
        Restart
      </Button>
      <Button {...common} disabled={state === 'stopped'} onClick={change(api.put, 'stop', 'Stopping')}>
        Stop
      </Button>
      <Button
        {...common}
        icon={isHalted ? 'play' : 'pause'}
        onClick={isHalted ? change(api.put, 'resume', 'Resuming') : change(api.put, 'pause', 'Pausing')}
      >
        {isHalted ? 'Resume' : 'Pause'}
      </Button>
    </>
  )
}

function DeleteConnector({ status: { name, gregor: details } }: Props) {
  const dropsSlot = useSignal(false)
  async function remove(): Promise<void> {
    const query = dropsSlot.value ? '?cleanup=true' : ''
    const response = await api.delete<{ readonly message: string } | undefined>(connectorPath(name) + query)
    navigate('#/connectors', { replace: true })
    notify(`Deleted ${name}. ${response?.message ?? ''}`)
  }
  const slotOption = details.leavesBehind !== null && (dropsSlot.value ? '--drop-slot' : '--keep-slot')
  return (
    <ActDialog
      title={`Delete ${name}`}
      danger
      confirmName={name}
      command={gregor('connectors', 'delete', name, slotOption)}
      onAct={remove}
    >
      <p>
        The connector stops, and its config is deleted. The data that it has written is kept. A new connector with the
        same name continues from its offsets.
      </p>
      {details.leavesBehind !== null && (
        <>
          <Callout tone="warn">
            The connector leaves {details.leavesBehind}. Postgres retains its write-ahead log for an unused replication
            slot, and that log can fill the disk. Keep the slot only if another connector will continue from it.
          </Callout>
          <Checkbox label="Drop the replication slot and delete the offsets" {...bound(dropsSlot)} />
        </>
      )}
    </ActDialog>
  )
}

export function ResetOffsets({ status: { name, gregor: details } }: Props) {
  const dialog = (
    <ActDialog
      title="Reset offsets"
      danger
      confirmName={name}
      command={gregor('connectors', 'offsets', 'reset', name)}
      onAct={async () => notify((await api.delete<{ message: string }>(`${connectorPath(name)}/offsets`)).message)}
    >
      <p>When it is resumed, the connector starts from the beginning and writes its records again.</p>
    </ActDialog>
  )
  const off = details.state === 'stopped' ? undefined : 'Stop the connector first'
  return (
    <DialogButton small denied={useDenied()} off={off} dialog={dialog}>
      Reset offsets
    </DialogButton>
  )
}
