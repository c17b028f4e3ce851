import {
  Button,
  dismiss,
  Icon,
  lostSinceMs,
  notices,
  notify,
  session,
  Status,
  Text,
  Time,
  type Notice
} from '../ui/index.ts'

export function Notices() {
  return (
    <section class="notices" aria-label="Notices" aria-live="polite">
      {notices.value.map((notice) => (
        <div class="notice" key={notice}>
          <Status tone={notice.tone ?? 'ok'}>
            <Text value={notice.text} />
          </Status>
          {notice.undo && (
            <Button small onClick={() => undo(notice)}>
              {notice.undoLabel ?? 'Undo'}
            </Button>
          )}
          <Button small kind="quiet" icon="close" label="Dismiss" onClick={() => dismiss(notice)} />
        </div>
      ))}
    </section>
  )
}

async function undo(notice: Notice): Promise<void> {
  await notice.undo?.()
  dismiss(notice)
  notify('The change was undone.')
}

export function ConnectionNotice() {
  const sinceMs = lostSinceMs.value
  if (sinceMs === undefined) return null
  const broker = session.value === undefined ? 'The broker' : `Broker ${session.value.nodeId}`
  return (
    <section class="connection-notice callout warn" aria-label="Connection">
      <Icon name="warn" />
      <p role="alert">
        <strong>
          {broker} has not responded since <Time ms={sinceMs} />.
        </strong>{' '}
        This page resumes automatically when the broker is back. You can also open the console on any other broker.
      </p>
    </section>
  )
}
