import type { BrokerRow, BrokerState, DirReport } from '@gregor/console-api/responses'
import { Badge, countText, Meter, sizeText, Status, type Tone } from '../../ui/index.ts'

const states: Readonly<Record<BrokerState, readonly [Tone, string]>> = {
  up: ['ok', 'Up'],
  stopping: ['info', 'Stopping'],
  silent: ['bad', 'No response'],
  fenced: ['bad', 'Fenced']
}

export function State({ state }: Pick<BrokerRow, 'state'>) {
  const [tone, word] = states[state]
  return <Status tone={tone}>{word}</Status>
}

export function Roles({ isController, isDraining, replicas }: BrokerRow) {
  return (
    <>
      {isController && <Badge tone="info">controller</Badge>}
      {isDraining && <Badge tone="warn">{replicas === 0 ? 'drained' : 'draining'}</Badge>}
    </>
  )
}

export const inSyncText = ({ inSync, replicas }: BrokerRow): string => `${countText(inSync)} of ${countText(replicas)}`

export function DiskSpace({ failure, freeBytes, capacityBytes, totalBytes, isShort }: DirReport) {
  if (failure !== null) return <Status tone="bad">Offline</Status>
  if (freeBytes === null || capacityBytes === null || totalBytes === null) return <span class="muted">Unknown</span>
  return (
    <Meter share={1 - freeBytes / capacityBytes} tone={isShort ? 'bad' : 'info'}>
      {isShort && 'Only '}
      {sizeText(freeBytes)} free <span class="muted nowrap">of {sizeText(totalBytes)}</span>
    </Meter>
  )
}

export function MemoryUse({ usedBytes, bytesMax }: { readonly usedBytes: number; readonly bytesMax: number }) {
  return (
    <Meter share={usedBytes / bytesMax}>
      {sizeText(usedBytes)} <span class="muted nowrap">of {sizeText(bytesMax)}</span>
    </Meter>
  )
}
