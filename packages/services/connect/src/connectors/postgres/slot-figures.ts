import { asError } from '@gregor/base'
import type { Slot } from './slot.ts'

const unknown = { slotRetainedBytes: null, slotLagBytes: null, slotLagMs: null, slotError: null }

type SlotFigures = Readonly<Record<Exclude<keyof typeof unknown, 'slotError'>, number | null>> & {
  readonly slotError: string | null
}

/** Returns the details for the status. The lag in time is the age of the oldest change that may be unread. */
export function slotFigures(slot: Slot | undefined, readUntilMs: number | undefined, nowMs: number): SlotFigures {
  if (!slot || slot.isLost || !slot.isCompatible) return unknown
  const { retainedBytes: slotRetainedBytes, currentLsn, confirmedLsn } = slot
  if (confirmedLsn === null) return { ...unknown, slotRetainedBytes }
  const slotLagBytes = Math.max(0, currentLsn - confirmedLsn)
  const ageMs = readUntilMs === undefined ? null : Math.max(0, Math.round(nowMs - readUntilMs))
  return { ...unknown, slotRetainedBytes, slotLagBytes, slotLagMs: slotLagBytes === 0 ? 0 : ageMs }
}

export const unmeasuredSlot = (error: unknown): SlotFigures => ({
  ...unknown,
  slotError: `The slot cannot be measured: ${asError(error).message}`
})
